package criterion

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/results"
)

func TestPassSaysWhichOutagesItLeavesOut(t *testing.T) {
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
	const writes = "only writes were down for 4 s (use write_downtime)"
	for _, x := range []struct {
		text    string
		dialect Dialect
		trials  []*analysis.Summary
		want    string // "" if nothing is left out
	}{
		{"gap_max < 1s", Threshold, of(trial("a", 1, 4000)), "0 ms; gap_max does not count that " + writes},
		{"gap_max < 1s", Limit, of(trial("a", 1, 4000)), writes},
		{"gap_total < 5s", Threshold, of(trial("a", 1, 1000, 3000)), writes},
		{"gaps = 0", Threshold, of(trial("a", 1, 4000)), writes},
		{"out < 1s", Threshold, of(trial("a", 1, 4000)), writes},
		{"out(fault=kill(leader)) < 1s", Threshold, of(twoFaults), writes},
		{"out(fault=pause(leader)) < 1s", Threshold, of(twoFaults), ""},
		{"gap_max <= baseline", Threshold, repeated("a", 1000, 4000, 1000, 1000), "for 4 s in trial a-2 (use"},
		{"gap_max < 1s", Threshold, of(with(trial("a", 1, 4000), unfinished)), "for at least 4 s"},
		{"gap_max < 1s", Threshold, of(with(trial("a", 1, 4000), reads)), "only reads were down for 4 s (use read_downtime)"},
		{"gap_max < 1s", Threshold, of(with(trial("a", 1, 4000), connections(""))), writes + ", or that only new connections were down for 2 s (use connect_downtime)"},
		{"gap_max < 1s", Threshold, of(with(trial("a", 1), connections("n1"))), ""},
		{"gap_max < 1s", Threshold, of(with(trial("a", 1, 4500), full(10_000, 500))), writes},
		{"gap_max < 5s", Threshold, of(with(trial("a", 1, 4020), full(10_010, 4000))), ""},
		{"write_downtime < 5s", Threshold, of(trial("a", 1, 4000)), ""},
	} {
		c, err := parseAndCheck(x.text, x.dialect)
		if err != nil {
			t.Fatal(err)
		}
		r := c.Evaluate(x.trials, x.trials)[0]
		if r.Status != Pass || !strings.Contains(r.Detail, x.want) || strings.Contains(r.Detail, "does not count") != (x.want != "") {
			t.Errorf("%s: got %+v, want a pass that says %q", x.text, r, x.want)
		}
	}
}

func TestWriteDowntimeWithoutWrites(t *testing.T) {
	readOnly := with(trial("a", 1), func(s *analysis.Summary) { s.ByKind[0].Kind = "read" })
	expect(t, "write_downtime < 5s", of(readOnly), nil, "inconclusive a: write_downtime was not measured; there were no writes, so use gap_max or gap_total")
}
