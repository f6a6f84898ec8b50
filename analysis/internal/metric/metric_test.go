package metric

import (
	"math"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/results"
)

func TestEveryMetricIsDeclaredOnce(t *testing.T) {
	seen := map[string]bool{}
	for _, m := range All() {
		if seen[m.ID.Short()] {
			t.Errorf("two metrics are called %s", m.ID.Short())
		}
		seen[m.ID.Short()] = true
		if m.Label == "" || m.Definition == "" || strings.HasSuffix(m.Definition, ".") || m.Trial == nil && m.Episode == nil {
			t.Errorf("%s is incomplete: %+v", m.ID, m)
		}
		if heading := strings.ToLower(m.Heading()); !strings.Contains(strings.ReplaceAll(heading, " ", "_"), m.ID.Short()) {
			t.Errorf("the heading of %s is %q", m.ID, heading)
		}
		if old := string(m.ID); results.MigrateMetric(old) != old {
			t.Errorf("stored results mean another metric by %s", old)
		}
		for _, name := range []string{string(m.ID), m.ID.Short()} {
			if found, ok := Find(name); !ok || found.ID != m.ID {
				t.Errorf("Find(%q) = %s, %v", name, found.ID, ok)
			}
		}
	}
	if _, ok := Find("no_such_metric"); ok {
		t.Error("an undeclared metric was found")
	}
}

func TestFailuresAreNotLatency(t *testing.T) {
	inf := analysis.MS(math.Inf(1))
	s := &analysis.Summary{
		Counts:   analysis.Counts{Due: 1000, OK: 700, Rejected: 300},
		Response: analysis.Quantiles{N: 1000, P50: 2, P99: inf, Max: inf, Successful: &analysis.Quantiles{N: 700, P50: 1.5, P99: 9, Max: 12}},
	}
	for id, want := range map[ID]float64{ErrorRate: 0.3, LatencyP50: 1.5, LatencyP99: 9, LatencyMax: 12, ResponseP99: math.Inf(1)} {
		if got := id.Metric().Trial(s).Estimate; got != want {
			t.Errorf("%s = %v, want %v", id, got, want)
		}
	}
}

func TestWriteDowntimeIncludesFullOutages(t *testing.T) {
	s := &analysis.Summary{ByKind: []analysis.KindOut{{Kind: "write", Gaps: analysis.Outages{Measured: true, Threshold: 60}}}}
	for _, c := range []struct{ full, writes, want analysis.MS }{{40, 0, 40}, {0, 3000, 3000}, {1000, 1020, 1020}} {
		e := &Episode{Trial: s, Episode: &analysis.Episode{Out: analysis.Stretches{Total: c.full}, OutWrites: analysis.Stretches{Total: c.writes}}}
		if got := WriteDowntime.Metric().Episode(e); got.Estimate != float64(c.want) || got.Floor != 60 {
			t.Errorf("full outage %v, write probes %v: %+v, want %v", c.full, c.writes, got, c.want)
		}
		if got := ReadDowntime.Metric().Episode(e); !math.IsNaN(got.Estimate) {
			t.Errorf("read downtime without read probes: %+v", got)
		}
	}
}

func TestPartialOutage(t *testing.T) {
	// timeline has 300 bins of 100 ms with 6 requests each; in bins [from, to) some of them fail.
	timeline := func(from, to int, failed uint32) *analysis.Summary {
		s := &analysis.Summary{BinMS: 100, Counts: analysis.Counts{Due: 1800}, Facts: results.Facts{Deadline: 100 * time.Millisecond}}
		for i := range 300 {
			b := analysis.Bin{Due: 6, Good: 6}
			if from <= i && i < to {
				b.Good -= failed
			}
			s.Timeline = append(s.Timeline, b)
		}
		return s
	}
	full := timeline(50, 80, 6)
	full.Gaps = analysis.Outages{Measured: true, List: []analysis.Outage{{Start: 5000, Length: 3000}}}
	stalled := timeline(50, 58, 6)
	stalled.Facts.Stalls = []results.Away{{From: 5 * time.Second, To: 5800 * time.Millisecond}}
	for name, c := range map[string]struct {
		trial     *analysis.Summary
		ms, share float64
		censored  bool
	}{
		"a third fails for 17 s":  {timeline(50, 220, 2), 17000, 1.0 / 3, false},
		"it lasts until the end":  {timeline(200, 300, 2), 10000, 1.0 / 3, true},
		"the prober stalled":      {stalled, 0, math.NaN(), false},
		"a hiccup":                {timeline(50, 52, 6), 0, math.NaN(), false},
		"a full outage, no other": {full, 0, math.NaN(), false},
	} {
		length, share := PartialOutage.Metric().Trial(c.trial), PartialOutageShare.Metric().Trial(c.trial).Estimate
		if length.Estimate != c.ms || length.Censored != c.censored || math.IsNaN(share) != math.IsNaN(c.share) || math.Abs(share-c.share) > 1e-9 {
			t.Errorf("%s: %+v affecting %v, want %v ms affecting %v", name, length, share, c.ms, c.share)
		}
	}
}

func TestDeclaredGroupDecidesWhichChecksAffectAMetric(t *testing.T) {
	s := &analysis.Summary{
		Gates:   []analysis.Gate{{Name: "late", Scoped: true}},
		Impacts: []analysis.Impact{{Checks: []string{"late"}, Metrics: flaws.Errors}},
	}
	for id, want := range map[ID]int{AbortRate: 1, ErrorRate: 1, Commits: 0, LatencyP99: 0, BaselineErrorRate: 0} {
		if got := id.Metric().ChecksAffecting(s, nil, 0.5); len(got) != want {
			t.Errorf("%d checks affect %s, want %d", len(got), id, want)
		}
	}
}
