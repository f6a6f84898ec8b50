package analysis

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/validity"
	"nines/bench"
	"nines/results"
)

// gateOf returns the validity check with the given name.
func gateOf(t *testing.T, gates []Gate, name string) Gate {
	t.Helper()
	for _, g := range gates {
		if g.Name == name {
			return g
		}
	}
	t.Fatalf("no gate %q in %+v", name, gates)
	return Gate{}
}

const (
	passes = "passes"
	warns  = "warns"
	fails  = "fails"
)

// wants checks whether a gate passes, warns or fails.
func wants(t *testing.T, what string, g Gate, want string) {
	t.Helper()
	got := passes
	if g.Warn {
		got = warns
	}
	if !g.Pass {
		got = fails
	}
	if got != want || g.Pass && g.Warn != (g.Do != "") || !g.Pass && g.Do == "" {
		t.Errorf("%s: %+v %s, want that it %s", what, g, got, want)
	}
}

func names(checks []*Gate) (out []string) {
	for _, g := range checks {
		out = append(out, g.Name)
	}
	return out
}

func invalidates(checks []*Gate) bool {
	return slices.ContainsFunc(checks, func(g *Gate) bool { return !g.Pass })
}

// checksAffecting returns the checks that affect a value, by the group that the catalogue declares for its metric.
func checksAffecting(s *Summary, metric string, value float64, episode *Episode) []*Gate {
	name, isBaseline := strings.CutPrefix(metric, "baseline_")
	group := map[string]flaws.MetricGroup{
		"latency_p50_ms": flaws.P50, "latency_p99_ms": flaws.P99, "throughput_ops_s": flaws.Throughput, "messages_per_op": flaws.Cost,
		"full_downtime_ms": flaws.Downtime, "write_downtime_ms": flaws.Downtime, "gap_max_ms": flaws.Duration,
		"goodput_recovery_ms": flaws.Recovery, "lost_writes": flaws.Record, "ungrouped": flaws.All,
	}[name]
	impacts := s.Impacts
	switch {
	case episode != nil:
		impacts = episode.Impacts
	case isBaseline:
		impacts = s.Steady.Impacts
	}
	return validity.Affecting(&s.Facts, s.Gates, impacts, group, value)
}

func TestLateGeneratorInvalidatesOnlyWhatItCanChange(t *testing.T) {
	for _, c := range []struct {
		outage        time.Duration
		validDowntime bool
	}{{30 * time.Second, true}, {120 * msec, false}} {
		s := Analyze(recordtest.StallGenerator(recordtest.FailoverTrial(c.outage), 0, 40*time.Second), Options{})
		if s.Valid || gateOf(t, s.Gates, GateLag).Pass || gateOf(t, s.Gates, GateProbes).Pass {
			t.Fatalf("outage of %v: the trial is valid although the load was 20 ms late: %+v", c.outage, s.Gates)
		}
		var stored Summary // round-trip through JSON, because nines compare reads summary.json
		if err := json.Unmarshal([]byte(encoded(t, s)), &stored); err != nil {
			t.Fatal(err)
		}
		e := &stored.Episodes[0]
		for _, m := range []struct {
			metric  string
			value   MS
			episode *Episode
			valid   bool
		}{
			{"baseline_latency_p99_ms", s.Steady.Response.P99, nil, false},
			{"baseline_latency_p50_ms", s.Steady.Response.P50, nil, true},
			{"baseline_throughput_ops_s", MS(s.Steady.Rate.Mean), nil, true},
			{"gap_max_ms", s.Gaps.Max, nil, c.validDowntime},
			{"full_downtime_ms", e.Out.Total, e, c.validDowntime},
			{"lost_writes", 3, e, true},
			{"ungrouped", 1e9, nil, false},
		} {
			if checks := checksAffecting(&stored, m.metric, float64(m.value), m.episode); invalidates(checks) == m.valid {
				t.Errorf("outage of %v: %s = %v is affected by %q; want valid = %v", c.outage, m.metric, m.value, names(checks), m.valid)
			}
		}
	}
}

func TestInvalidBeforeFaults(t *testing.T) {
	early := func() Input {
		return recordtest.StallGenerator(recordtest.FailoverTrial(time.Second), 0, 40*time.Second)
	}
	ended, violated, faultless := early(), early(), early()
	ended.Facts.Failure = "a node panicked"
	violated.Facts.Guarantees, violated.Samples = recordtest.Facts(0).Guarantees, recordtest.ReadBack(violated.Samples)
	violated.Samples[len(violated.Samples)-1].Result = 0 // an acknowledged write is lost
	faultless.Faults = nil
	for name, c := range map[string]struct {
		in   Input
		want bool
	}{
		"late from the start":       {early(), true},
		"late only after the fault": {recordtest.StallGenerator(recordtest.FailoverTrial(time.Second), 6*time.Second, 40*time.Second), false},
		"ended early":               {ended, false},
		"consistency violation":     {violated, false},
		"no faults":                 {faultless, false},
	} {
		s := Analyze(c.in, Options{})
		if got := names(s.InvalidBeforeFaults()); s.Valid || slices.Contains(got, GateLag) != c.want {
			t.Errorf("%s: valid %v, invalid before the first fault by %q", name, s.Valid, got)
		}
	}
}

// Even an idle virtual machine can exceed the noise thresholds. Noise affects a metric only if it
// delayed requests.
func TestMachineNoiseAffectsWhatItDelayed(t *testing.T) {
	for name, c := range map[string]struct {
		noise   results.Noise
		latency bool
	}{
		"3% steal":            {results.Noise{Cores: 2, Steal: 2400 * msec}, false},
		"its own threads":     {results.Noise{Cores: 2, Stalled: 17 * time.Second}, false},
		"30% steal":           {results.Noise{Cores: 2, Steal: 24 * time.Second}, true},
		"a build in parallel": {results.Noise{Cores: 2, Others: 60 * time.Second}, true},
	} {
		in := recordtest.FailoverTrial(2 * time.Second)
		in.Facts.Usage = &results.Usage{Cores: 2, Machine: &c.noise}
		s := Analyze(in, Options{})
		wants(t, name, gateOf(t, s.Gates, GateNoise), warns)
		if got := names(checksAffecting(&s, "baseline_latency_p99_ms", 1, nil)); slices.Contains(got, GateNoise) != c.latency {
			t.Errorf("%s: the p99 is affected by %q", name, got)
		}
		if got := checksAffecting(&s, "write_downtime_ms", 2000, &s.Episodes[0]); got != nil {
			t.Errorf("%s: a failover of 2 s is affected by %q", name, names(got))
		}
	}
}

// A system that fails before the fault invalidates the downtime in proportion.
func TestUnhealthyBaseline(t *testing.T) {
	for every, valid := range map[int]bool{50: true, 2: false} {
		in := recordtest.FailoverTrial(20 * time.Second)
		for i := range in.Samples {
			if s := &in.Samples[i]; s.Class == bench.Main && s.Due < 4*time.Second && i%every == 0 {
				s.Outcome = bench.Unknown
			}
		}
		s := Analyze(in, Options{})
		wants(t, "baseline", gateOf(t, s.Gates, "healthy baseline"), fails)
		e := &s.Episodes[0]
		if got := checksAffecting(&s, "full_downtime_ms", float64(e.Out.Total), e); invalidates(got) == valid || !invalidates(checksAffecting(&s, "goodput_recovery_ms", 20_000, e)) {
			t.Errorf("1 in %d requests failed: the downtime is affected by %q; impacts %+v", every, names(got), e.Impacts)
		}
	}
}

func TestChecksWithoutScopeAffectEverything(t *testing.T) {
	s := Summary{Gates: []Gate{{Name: GateLag}, {Name: GateFinished, Pass: true}}, Episodes: make([]Episode, 1)}
	if got := names(checksAffecting(&s, "full_downtime_ms", 30_000, &s.Episodes[0])); !slices.Equal(got, []string{GateLag}) {
		t.Errorf("affected by %q", got)
	}
}

func TestIneffectiveInjectionVoidsItsEpisode(t *testing.T) {
	noEffect := func(f *bench.Interval) { f.Evidence = "" }
	for _, c := range []struct {
		name    string
		n, void int
		change  func(*bench.Interval)
		want    string
		others  bool // the other episodes are valid
	}{
		{"one of a storm", 30, 1, noEffect, warns, true},
		{"one of three", 3, 1, noEffect, warns, true},
		{"most of a storm", 30, 16, noEffect, fails, true},
		{"the only one of its step", 3, 1, func(f *bench.Interval) { f.Step, f.Evidence = 1, "" }, fails, true},
		{"one random draw", 3, 1, func(f *bench.Interval) { f.Step, f.Evidence, f.Picked = 1, "", "loss(all, 1%)" }, warns, true},
		{"not injected", 30, 1, func(f *bench.Interval) {
			f.Error, f.Evidence, f.Nodes, f.HealFrom, f.End = "injection: no leader was elected within 5s", "", nil, f.Injected, f.Injected
		}, warns, true},
		{"not healed", 30, 1, func(f *bench.Interval) { f.Error = "healing: timeout" }, fails, false},
	} {
		in := recordtest.FailoverTrial(0)
		in.Faults = nil
		for i := range c.n {
			at := time.Duration(5+i) * time.Second
			f := bench.Interval{Fault: "f", Nodes: []string{"n1"}, Start: at, Injected: at, HealFrom: at + 100*msec, End: at + 100*msec, Evidence: "e"}
			if i < c.void {
				c.change(&f)
			}
			in.Faults = append(in.Faults, f)
		}
		s := Analyze(in, Options{})
		checks := checksAffecting(&s, "full_downtime_ms", 0, &s.Episodes[0])
		if len(checks) != 1 {
			t.Fatalf("%s: the episode is affected by %q", c.name, names(checks))
		}
		wants(t, c.name, *checks[0], c.want)
		others := checksAffecting(&s, "full_downtime_ms", 0, &s.Episodes[c.n-1]) == nil && checksAffecting(&s, "baseline_latency_p99_ms", 1, nil) == nil
		if s.Valid != (c.want == warns) || others != c.others || s.Voids(checks[0]) != c.others {
			t.Errorf("%s: valid %v, other episodes valid %v, voided %v", c.name, s.Valid, others, s.Voids(checks[0]))
		}
	}
}

// A slow start affects the metrics that it changes, however clearly MSER-5 detects it.
func TestSizeOfSlowStart(t *testing.T) {
	for _, until := range []time.Duration{1200 * msec, 1400 * msec, 1600 * msec} { // MSER-5 truncates up to 1.5 s
		for factor, material := range map[float64]bool{1.03: false, 1.06: false, 1.3: true, 10: true} {
			s := Analyze(recordtest.SettlingTrial(func(due time.Duration) time.Duration {
				if due < until {
					return time.Duration(factor * float64(2*msec))
				}
				return 2 * msec
			}), Options{})
			for metric, want := range map[string]bool{
				"latency_p99_ms": material, "messages_per_op": material, "throughput_ops_s": material && until > 1500*msec,
			} {
				if got := slices.ContainsFunc(checksAffecting(&s, metric, 2, nil), func(g *Gate) bool { return g.Name == GateSteady }); got != want {
					t.Errorf("%v times as slow until %v: %s is affected: %v, want %v", factor, until, metric, got, want)
				}
			}
		}
	}
}

// A percentile is weak if it reflects a single outage.
func TestWeak(t *testing.T) {
	s := Analyze(recordtest.StallTrial(), Options{})
	if !s.Weak("response", 0.999) || s.Weak("response", 0.5) || s.Weak("response", 0.9999) || s.Weak("nothing", 0.5) {
		t.Errorf("%+v", s.Independent)
	}
	warned := false
	for _, g := range s.Gates {
		warned = warned || g.Name == "independent operations" && g.Warn && g.Pass
	}
	if !warned || !s.Valid {
		t.Errorf("valid %v: %+v", s.Valid, s.Gates)
	}
}
