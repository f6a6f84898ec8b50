package redundancy_test

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/property"
)

// silentIn is a node that stays in sync, but whose position is unknown for a while.
func silentIn(from, to float64) history {
	return func(at float64) float64 {
		if from <= at && at < to {
			return silent
		}
		return at
	}
}

// withPart adds a fault from 5 s to 20 s that consists of one part.
func withPart(s *recordtest.Script, p bench.FaultPart) *recordtest.Script {
	p.From, p.To, p.End = 5*time.Second, 20*time.Second, 20*time.Second
	s.Fault("fault", 5, 20)
	s.Faults[0].Nodes, s.Faults[0].Parts = p.Nodes, []bench.FaultPart{p}
	return s
}

func TestStalledServerLacksIfItAwaitsFsyncs(t *testing.T) {
	for level, want := range map[results.DurabilityLevel]number.MS{results.DurableOnPowerLoss: 5000, results.DurableOnCrash: 0} {
		s := withFault(trial(inSync), "stall(n3)", 5, 10) // without parts, as in older results
		s.Facts.Host, s.Facts.Guarantees.Survives = "sandbox", level
		if e := measure(s).Episodes[0]; e.Lacking != want {
			t.Errorf("durability %s: %+v, want %v ms", level, e, want)
		}
	}
}

func TestCutLinksAmongFiveNodes(t *testing.T) {
	for name, c := range map[string]struct {
		links   [][2]string
		lacking []string
	}{
		"between two followers":      {[][2]string{{"n2", "n3"}, {"n3", "n2"}}, nil},
		"from a follower to n1":      {[][2]string{{"n3", "n1"}}, []string{"n3"}},
		"to the leader from all":     {[][2]string{{"n2", "n1"}, {"n3", "n1"}, {"n4", "n1"}, {"n5", "n1"}}, []string{"n1"}},
		"the leader bridges a split": {[][2]string{{"n2", "n4"}, {"n2", "n5"}, {"n3", "n4"}, {"n3", "n5"}}, []string{"n4", "n5"}},
	} {
		s := withPart(trial(inSync), bench.FaultPart{Effect: bench.EffectCutOff})
		s.Facts.Nodes = []string{"n1", "n2", "n3", "n4", "n5"}
		s.Faults[0].Cuts = []bench.Cut{{From: 5 * time.Second, To: 20 * time.Second, Links: c.links}}
		for i := range s.Positions {
			s.Positions[i].Applied = slices.Repeat(s.Positions[i].Applied[:1], 5)
		}
		var got []string
		for _, r := range measure(s).Episodes[0].Replicas {
			got = append(got, r.Node)
		}
		if !slices.Equal(got, c.lacking) {
			t.Errorf("%s: %v lack, want %v", name, got, c.lacking)
		}
	}
}

// The replica stays in sync while a fault impairs it, and its polls fail.
func TestUnknownPositionIsNoLapse(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		from := rapid.Float64Range(5, 50).Draw(t, "from")
		to := from + rapid.Float64Range(0.7, 70).Draw(t, "length")
		e := measure(withPart(trial(silentIn(from, to)), bench.FaultPart{Nodes: []string{"n3"}, Effect: bench.EffectDegraded})).Episodes[0]
		end := min(to, 60)
		if e.Lacking != 0 || e.Replicas != nil || e.Unaffected() ||
			!near(e.Unknown, end-from, 0.11) || !near(e.UnknownAfterHealing, max(0, end-max(from, 20)), 0.11) {
			t.Errorf("got %+v", e)
		}
	})
}

func TestCrashOfOneProcess(t *testing.T) {
	for name, c := range map[string]struct {
		n3               history
		silent           bool
		lacking, unknown number.MS
	}{
		"a sidecar":                      {silentIn(5, 5.3), true, 0, 0},
		"the one that reports positions": {silentIn(5, 21), false, 0, 16000},
		"the server":                     {silentIn(5, 21), true, 16000, 0},
	} {
		s := withPart(trial(c.n3), bench.FaultPart{Kind: "crash", Nodes: []string{"n3"}, Effect: bench.EffectUnsteady})
		for i, p := range s.Positions {
			if c.silent && p.Applied[2] == 0 {
				if p.At < 5300*time.Millisecond { // the crash has voided the latest poll, and the next is yet to come
					s.Positions[i].Age = []time.Duration{0, 0, p.At - 4990*time.Millisecond}
				}
				s.Positions[i].Silent = []string{"n3"}
			}
		}
		if e := measure(s).Episodes[0]; e.Lacking != c.lacking || e.Unknown != c.unknown {
			t.Errorf("%s: %+v", name, e)
		}
	}
}

func TestSilenceCountsAsFarAsALagProvesIt(t *testing.T) {
	behindSince12 := func(at float64) float64 {
		return min(silentIn(6, 15)(at), map[bool]float64{true: 12, false: at}[at < 18])
	}
	e := measure(withFault(trial(behindSince12), "throttle(n3, 0.01)", 5, 20)).Episodes[0]
	if !near(e.Lacking, 6, 0.11) || !near(e.Unknown, 6, 0.11) {
		t.Errorf("got %+v, want it unknown from 6 s, and behind from 12 s until 18 s", e)
	}
}

func TestReplicaThatIsStillDownIsNotUnknown(t *testing.T) {
	s := withCrash(trial(silentIn(5, 30)), 5, 30)
	s.Fault("delay(n2, 1ms)", 10, 15)
	if all := measure(s).Episodes; all[0].Lacking != 25000 || all[0].Unknown != 0 || !all[1].Unaffected() {
		t.Errorf("got %+v and %+v", all[0], all[1])
	}
}
