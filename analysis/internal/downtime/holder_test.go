package downtime

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// The cluster elects a leader by itself while the holder of a lock is down.
func TestFaultOfTheHolderIsNoFailover(t *testing.T) {
	in := recordtest.WithOutages(leading(5*time.Second, 0, 1), recordtest.Sec(4, 6))
	f := &in.Faults[0]
	f.Fault = "crash(holder)"
	f.Parts = []bench.FaultPart{{
		Kind: bench.KindCrashHolder, Effect: bench.EffectUnharmed, Contender: "c2", ContenderEffect: bench.EffectStopped,
		From: f.Start, To: f.HealFrom, End: f.End,
	}}
	e := analyze(in).Episodes[0]
	if e.Targets != "holder c2" || e.LeaderDown || len(e.Effect.Groups) > 0 {
		t.Errorf("targets %q, leader down: %t, effect %+v: want the holder, and an intact cluster", e.Targets, e.LeaderDown, e.Effect)
	}
	if e.Detect >= 0 || e.Failover.Noticed >= 0 {
		t.Errorf("noticed after %v and elected after %v: the fault cannot have caused that", e.Failover.Noticed, e.Detect)
	}
	if got, want := e.Outcome.String(), "recovered after 2 s (1 new leader)"; got != want {
		t.Errorf("the outcome is %q, want %q, because the election timeout has no bearing on it", got, want)
	}
}
