package record

import (
	"slices"
	"testing"

	"nines/bench"
	"nines/results"
)

func TestDurabilityNeeded(t *testing.T) {
	for _, c := range []struct {
		fault, picked string
		want          results.DurabilityLevel
	}{
		{"isolate(leader)", "", results.DurableUntilRestart},
		{"pause(n1) + host-down(random(2))", "", results.DurableOnCrash},
		{"host-down(n1) + kill(n1)", "", results.DurableOnPowerLoss},
		{"restart(rolling)", "", results.DurableOnPowerLoss},
		{"restart(rolling, graceful)", "", results.DurableOnCrash},
		{"restart(rolling, graceful, order=followers-first, switchover=auto)", "", results.DurableOnCrash},
		{"restart(rolling, graceful) + at(ready 2, restart(leader))", "", results.DurableOnPowerLoss},
		{"replace(follower) + at(catch-up, crash(leader) for 3s)", "", results.DurableOnCrash},
		{`mark("kill(all) \" corrupt(n1)")`, "", results.DurableUntilRestart},
		{"one-of(kill(random(2)), crash(n1))", "crash(n1)", results.DurableOnCrash},
		{"one-of(pause(n1), crash(n1)) + kill(n2)", "pause(n1)", results.DurableOnPowerLoss},
	} {
		if got := DurabilityNeeded(&bench.Interval{Fault: c.fault, Picked: c.picked}); got != c.want {
			t.Errorf("%s, picked %q: %s, want %s", c.fault, c.picked, got, c.want)
		}
	}
}

// A restarted leader may lead again, so writes that resume prove no failover.
func TestGracefulRestartDoesNotDisableItsNodes(t *testing.T) {
	if got := FaultClasses(&bench.Interval{Fault: "restart(rolling, graceful)"}); len(got) != 1 || got[0].Disables {
		t.Errorf("got %+v", got)
	}
}

// The guard against stale polls applies only if every class disables its nodes.
func TestOnlyInjectedCallsHaveClasses(t *testing.T) {
	want := []bench.FaultClass{bench.FaultClassOf("crash")}
	for _, f := range []bench.Interval{
		{Fault: "crash(leader(s1))"},
		{Fault: "crash(random(1))"},
		{Fault: `crash(leader) + mark("drill")`},
		{Fault: "at(elected, crash(leader))"},
		{Fault: "one-of(crash(leader), delay(all, 5ms))", Picked: "crash(leader)"},
	} {
		if got := FaultClasses(&f); !slices.Equal(got, want) {
			t.Errorf("%s has the classes %+v", f.Fault, got)
		}
	}
}
