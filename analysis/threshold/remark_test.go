package threshold

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/results"
	"nines/testbed/support/golden"
)

func TestPassSaysWhichOutagesItLeavesOut(t *testing.T) {
	messages := golden.Open(t)
	full := func(start, length analysis.MS) func(*analysis.Summary) {
		return func(s *analysis.Summary) {
			s.Gaps.List, s.Gaps.Count, s.Gaps.Max, s.Gaps.Total = []analysis.Outage{{Start: start, Length: length}}, 1, length, length
		}
	}
	reads := func(s *analysis.Summary) { s.ByKind[0].Kind = "read" }
	connections := func(node string) func(*analysis.Summary) {
		return func(s *analysis.Summary) {
			s.Facts.Incidents = []results.Incident{{Kind: results.NewConnectionsDown, Node: node, From: time.Second, To: 3 * time.Second}}
		}
	}
	twoFaults := with(trial("a", 1, 4000, 0), func(s *analysis.Summary) { s.Episodes[1].Fault = "pause(leader)" })
	writes := []string{"4 s", "write_downtime"}
	for i, x := range []struct {
		text   string
		trials []*analysis.Summary
		want   []string // the values and the metrics of what is left out
	}{
		{"gap_max < 1s", of(trial("a", 1, 4000)), writes},
		{"median(gap_max) < 1s", of(trial("a", 1, 4000)), writes},
		{"gap_total < 5s", of(trial("a", 1, 1000, 3000)), writes},
		{"gaps = 0", of(trial("a", 1, 4000)), writes},
		{"full_downtime < 1s", of(trial("a", 1, 4000)), writes},
		{"full_downtime(fault=kill(leader)) < 1s", of(twoFaults), writes},
		{"full_downtime(fault=pause(leader)) < 1s", of(twoFaults), nil},
		{"gap_max <= baseline", repeated("a", 1000, 4000, 1000, 1000), []string{"4 s", "a-2"}},
		{"gap_max < 1s", of(with(trial("a", 1, 4000), unfinished)), writes},
		{"gap_max < 1s", of(with(trial("a", 1, 4000), reads)), []string{"4 s", "read_downtime"}},
		{"gap_max < 1s", of(with(trial("a", 1, 4000), connections(""))), []string{"4 s", "write_downtime", "2 s", "connect_downtime"}},
		{"gap_max < 1s", of(with(trial("a", 1), connections("n1"))), nil},
		{"gap_max < 1s", of(with(trial("a", 1, 4500), full(10_000, 500))), writes},
		{"gap_max < 5s", of(with(trial("a", 1, 4020), full(10_010, 4000))), nil},
		{"write_downtime < 5s", of(trial("a", 1, 4000)), nil},
	} {
		c, err := Parse(x.text)
		if err != nil {
			t.Fatal(err)
		}
		r := c.results(x.trials, x.trials)[0]
		if r.Status != Pass || strings.Contains(r.Detail, "_downtime") != (x.want != nil) {
			t.Errorf("%s: got %+v, want a pass that leaves out %q", x.text, r, x.want)
		}
		for _, value := range x.want {
			if !strings.Contains(r.Detail, value) {
				t.Errorf("%s: %q is missing from %q", x.text, value, r.Detail)
			}
		}
		messages.Check(t, fmt.Sprintf("%02d %s", i+1, x.text), r.Detail)
	}
}

func TestWriteDowntimeWithoutWrites(t *testing.T) {
	readOnly := with(trial("a", 1), func(s *analysis.Summary) { s.ByKind[0].Kind = "read" })
	expecting(t)("write_downtime < 5s", of(readOnly), nil, "inconclusive a: gap_total ... partial_outage")
}
