package record

import (
	"strings"
	"testing"

	"nines/bench"
	"nines/internal/base/faultkind"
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

func TestQuotedTextIsNoCall(t *testing.T) {
	cuts := func(c faultkind.Class) bool { return c.Cuts }
	for fault, want := range map[string]bool{
		"kill(n1) + one-way(leader -> rest)": true,
		`mark("one-way(leader -> rest)")`:    false,
	} {
		if HasCall(fault, "one-way") != want || HasClass(fault, cuts) != want {
			t.Errorf("%s: want %t", fault, want)
		}
	}
}

func FuzzParts(f *testing.F) {
	for _, fault := range []string{"kill(n1) + delay({n2, n3} -> rest, 1ms)", "at(voted, kill(coordinator))", "a(), b()", "a()) + (", ""} {
		f.Add(fault)
	}
	f.Fuzz(func(t *testing.T, fault string) {
		var parts []string
		for _, c := range Parts(fault) {
			parts = append(parts, c.Text)
		}
		if parts != nil && strings.Join(parts, " + ") != fault {
			t.Errorf("%q has the parts %q", fault, parts)
		}
	})
}
