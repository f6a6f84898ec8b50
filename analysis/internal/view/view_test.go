package view

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
)

// trials makes one valid trial of a three-node system for each downtime under kill(leader).
func trials(system string, downtimes ...float64) (all []analysis.Summary) {
	for i, ms := range downtimes {
		out := analysis.Stretches{Total: analysis.MS(ms)}
		gaps := analysis.Outages{Measured: true, Resolution: 10, Threshold: 30}
		all = append(all, analysis.Summary{
			Facts: results.Facts{System: system, Repeat: i + 1, Seed: uint64(i), Nodes: []string{"n1", "n2", "n3"}},
			Valid: true, Verdict: analysis.VerdictOK, Gaps: gaps, ByKind: []analysis.KindOut{{Kind: "write", Gaps: gaps}},
			Episodes: []analysis.Episode{{Fault: "kill(leader)", Evidence: "killed", Out: out, OutWrites: out}},
		})
	}
	return all
}

func downtimeOf(all []analysis.Summary) Value {
	r := Of(all)
	return r.Systems[0].Under(r.Faults[0]).Value(metric.WriteDowntime.Metric())
}

func TestValue(t *testing.T) {
	if v := downtimeOf(trials("a", 3, 1, 2)); v.Estimate != 2 || v.N != 3 || v.HasInterval() || v.Max().Estimate != 3 {
		t.Errorf("three samples: %+v", v)
	}
	all := trials("a", 1, 2, 3, 4, 5, 6)
	if v := downtimeOf(all); v.Estimate != 3.5 || v.Lo != 1 || v.Hi != 6 || v.Quantile(0.9).Missing != metric.TooFewSamples {
		t.Errorf("six samples: %+v", v)
	}
	all[5].Episodes[0].OutWrites.Censored = true
	if v := downtimeOf(all); v.Censored || !math.IsInf(v.Hi, 1) {
		t.Errorf("the longest had not ended: %+v", v)
	}
	all[0].Episodes[0].OutWrites.Censored = true
	if v := downtimeOf(all); !v.Censored {
		t.Errorf("the shortest had not ended: %+v", v)
	}
}

func TestInvalidSamples(t *testing.T) {
	all := trials("a", 100, 200, 90)
	all[2].Valid, all[2].Gates = false, []analysis.Gate{{Name: analysis.GateLag}}
	if v := downtimeOf(all); v.Estimate != 150 || v.Excluded != 1 || v.Validity.Status != Valid || len(v.Validity.Reasons) != 1 {
		t.Errorf("one invalid trial: %+v", v)
	}
	if v := downtimeOf(all[2:]); v.Estimate != 90 || v.Validity.Status != Invalid {
		t.Errorf("only an invalid trial: %+v", v)
	}
	all[0].Writes, all[1].Writes = &analysis.Writes{Acknowledged: 100}, &analysis.Writes{Acknowledged: 100, Lost: 7}
	all[1].Verdict = analysis.VerdictIllegal
	if v := Of(all).Systems[0].Value(metric.LostWrites.Metric()); v.Estimate != 7 || v.Base != 200 {
		t.Errorf("the trial that lost writes was left out: %+v", v)
	}
}

func TestMissingValues(t *testing.T) {
	unsupported, idle := trials("a", 1), trials("a", 1)
	unsupported[0].Episodes[0].NA, idle[0].Episodes[0].Evidence = "one node", ""
	if v := downtimeOf(unsupported); v.Present() || v.Missing != metric.NotApplicable {
		t.Errorf("an unsupported fault: %+v", v)
	}
	if v := downtimeOf(idle); v.Present() || v.Missing != metric.NotInjected {
		t.Errorf("a fault without effect: %+v", v)
	}
}

func TestSameSeedInVirtualTimeIsOneSample(t *testing.T) {
	all := trials("a", 1, 2, 3, 4, 5, 6)
	for i := range all {
		all[i].Facts.Virtual, all[i].Facts.Seed, all[i].Throughput = true, 1, 100
	}
	if v := Of(all).Systems[0].Value(metric.Throughput.Metric()); v.N != 1 || v.HasInterval() {
		t.Errorf("%+v", v)
	}
}

// Virtual trials with one seed and different faults agree only until the first fault.
func TestSameSeedWithOtherFaults(t *testing.T) {
	var s System
	for i, fault := range []string{"crash(leader)", "isolate(leader)"} {
		trial := &trials("a", 1)[0]
		trial.Facts.System = "a,fault=" + fault
		trial.Facts.Virtual = true
		trial.Facts.Seed = 1
		trial.Throughput = float64(100 + i)
		trial.Steady.Response.N = 1000
		trial.Steady.To = 1000
		s.Trials = append(s.Trials, trial)
	}
	if v := s.Value(metric.Throughput.Metric()); v.N != 2 || v.Max().Estimate != 101 {
		t.Errorf("over whole trials: %+v", v)
	}
	if v := s.Value(metric.BaselineP50.Metric()); v.N != 1 {
		t.Errorf("before the first fault: %+v", v)
	}
}

func TestWinners(t *testing.T) {
	fast := func() []analysis.Summary { return trials("fast", 10, 11, 12, 13, 14, 15) }
	slow := func() []analysis.Summary { return trials("slow", 20, 21, 22, 23, 24, 25) }
	lossy, unended := fast(), fast()
	for i := range lossy {
		lossy[i].Episodes[0].Writes = &analysis.Writes{Acknowledged: 9, Lost: 1}
		unended[i].Episodes[0].OutWrites.Censored = true
	}
	for name, c := range map[string]struct {
		all  []analysis.Summary
		want string
	}{
		"a clear difference":       {append(slow(), fast()...), "[fast]"},
		"one trial each":           {append(trials("slow", 9000), trials("fast", 10)...), "[]"},
		"three trials each":        {append(slow()[:3], fast()[:3]...), "[]"},
		"overlapping samples":      {append(trials("slow", 9, 12.5, 13.5, 14.5, 20, 21), fast()...), "[]"},
		"a tie for first place":    {append(append(slow(), fast()...), trials("also", 10.5, 11.5, 12.5, 13.5, 14.5, 9)...), "[]"},
		"the faster one lost data": {append(slow(), lossy...), "[]"},
		"it had not recovered":     {append(slow(), unended...), "[]"},
	} {
		names := []string{}
		for _, w := range Of(c.all).Winners() {
			names = append(names, w.System.Name)
		}
		if got := fmt.Sprint(names); got != c.want {
			t.Errorf("%s: winners %s, want %s", name, got, c.want)
		}
	}
}

// Among identical systems a winner is an error, which the rule allows in at most 5% of the runs.
func TestIdenticalSystemsRarelyHaveAWinner(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	const runs = 200
	wrong := 0
	for range runs {
		var all []analysis.Summary
		for _, name := range []string{"a", "b", "c"} {
			downtimes := make([]float64, 8)
			for i := range downtimes {
				downtimes[i] = 1000 + 1000*random.Float64()
			}
			all = append(all, trials(name, downtimes...)...)
		}
		wrong += len(Of(all).Winners())
	}
	if wrong > runs/20 {
		t.Errorf("%d of %d runs named a winner", wrong, runs)
	}
}

func TestFindings(t *testing.T) {
	all := append(trials("a", 1), trials("b", 1)...)
	for i := range all {
		all[i].Gates = []analysis.Gate{{Name: analysis.GateNoise, Pass: true, Warn: true, Do: "stop other processes"}}
	}
	all[1].Valid, all[1].Gates = false, append(all[1].Gates, analysis.Gate{Name: analysis.GateLag, Do: "lower the rate"})
	r := Of(all)
	if got := r.Findings(nil); len(got) != 1 || got[0].Kind != CheckFailed || got[0].Trials[0] != &all[1] {
		t.Errorf("a warning about no shown value was listed, or the failure was not: %+v", got)
	}
	var shown []Value
	for _, s := range r.Systems {
		shown = append(shown, s.Value(metric.Throughput.Metric()))
	}
	if got := r.Findings(shown); len(got) != 2 || got[1].Kind != CheckWarned || len(got[1].Trials) != 2 || len(got[1].Checks) != 1 {
		t.Errorf("the warning of both trials is not one finding: %+v", got)
	}
}
