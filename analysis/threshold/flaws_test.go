package threshold

import (
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

func TestAFlawMattersOnlyIfItAffectsWhatWasAsked(t *testing.T) {
	v := service{latency: ms, down: recordtest.Sec(4, 5), refuses: true}
	trial := func(stalls []record.Period, edits ...func(*analysis.Input)) analysis.Summary {
		return *v.measure(false, stalls, func(in *analysis.Input) {
			for _, edit := range edits {
				edit(in)
			}
		})
	}
	sparse := func(in *analysis.Input) { // too few requests for a p99
		in.Samples = slices.DeleteFunc(in.Samples, func(s bench.Sample) bool { return s.Class == bench.Main && s.Due%(100*ms) != 0 })
		in.Facts.Rate, in.Facts.Offered = 10, 80
	}
	noFault := func(in *analysis.Input) { in.Faults = nil }
	noEffect := func(in *analysis.Input) { in.Faults[0].Evidence = "" }
	endedEarly := func(in *analysis.Input) { in.Facts.Failure = "a node hung" }
	policies := func(in *analysis.Input) { in.Facts.Variant = []results.Variable{{Name: "policy", Value: "leader"}} }
	deadBefore := func(in *analysis.Input) {
		for i := range in.Samples {
			if s := &in.Samples[i]; s.Due < 4*time.Second {
				s.Outcome = bench.Rejected
			}
		}
	}
	stallBefore, stallInOutage := []record.Period{recordtest.Sec(2, 2.09)}, []record.Period{recordtest.Sec(4.9, 5.2)}
	passed := func(text string) []results.Threshold { return []results.Threshold{{Threshold: text, Passed: true}} }
	for name, c := range map[string]struct {
		trial analysis.Summary
		asked []results.Threshold
		want  bool
	}{
		"few requests, with a fault":            {trial(nil, sparse), nil, false},
		"few requests, without a fault":         {trial(nil, sparse, noFault), nil, true},
		"few requests, in a matrix of policies": {trial(nil, sparse, policies), nil, true},
		"few requests, for downtime":            {trial(nil, sparse, noFault), passed("gap_max < 5s"), false},
		"few requests, for leader changes":      {trial(nil, sparse), passed("leader_changes < 5"), false},
		"few requests, for the verdict":         {trial(nil, sparse), passed("verdict = ok"), false},
		"few requests, for a p99":               {trial(nil, sparse), passed("latency_p99 < 1s"), true},
		"few requests, on the right side":       {trial(nil, sparse), passed("latency_p50 < latency_p99 + 1s"), true},
		"few requests, for another system":      {trial(nil, sparse), passed("latency_p99(b) < 1s"), false},
		"few requests, for an unknown metric":   {trial(nil, sparse), passed("later_metric < 1s"), true},
		"a fault without effect":                {trial(nil, noEffect), passed("baseline_latency_p50 < 1s"), true},
		"an early end":                          {trial(nil, endedEarly), passed("latency_p99(b) < 1s"), true},
		"nothing to lose at the fault":          {trial(nil, deadBefore), passed("lost_writes = 0"), true},
		"a stall before the outage of a watch":  {trial(append(stallBefore, recordtest.Sec(1, 1.09)), asWatch, tightDeadline), nil, false},
		"a stall in the outage":                 {trial(stallInOutage), nil, true},
		"a stall that a pass allows for":        {trial(stallInOutage), passed("write_downtime < 3s"), false},
		"a stall that a threshold may not":      {trial(stallInOutage), []results.Threshold{{Threshold: "write_downtime < 3s"}}, true},
	} {
		all := []analysis.Summary{c.trial}
		if got := FlawsOf(all, c.asked).Spoil(&all[0]); got != c.want || c.trial.Valid {
			t.Errorf("%s: the flaw matters: %t, want %t; failed: %q", name, got, c.want, c.trial.DescribeChecks(func(g analysis.Gate) bool { return !g.Pass }))
		}
	}
}

func tightDeadline(in *analysis.Input) { in.Facts.Deadline = 100 * ms }
