package trial_test

import (
	"slices"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/bench"
	"nines/bench/trial"
	"nines/testbed/support/golden"
)

func TestReadsOnly(t *testing.T) {
	t.Parallel()
	once := func(policy string) finished {
		return run(t, func(t *testing.T) trial.Config {
			c := readyOn(t, func(h *inproc.Config) { h.Queued = true }, "raft", three, nil, step(t, "isolate(leader) + reads-only(leader)", time.Second, 2*time.Second))
			c.Facts.Duration, c.Facts.Policy = 4*time.Second, policy
			return c
		})
	}
	got := once("round-robin")
	fault := got.Result.Faults[0]
	target := uint16(slices.Index(three, fault.Nodes[0]))
	writtenElsewhere := map[uint64]bool{}
	var probes, writesAfter int
	for _, s := range got.samples {
		if s.Node != target && s.Kind == bench.Write {
			writtenElsewhere[s.Key] = true
		}
	}
	for _, s := range got.samples {
		switch during := s.Sent > fault.Start && s.Sent < fault.HealFrom; {
		case s.Kind == bench.Write && s.Sent < fault.Start && s.Done > fault.Start:
			t.Errorf("a write was in flight when the leader was isolated: %+v", s)
		case s.Node != target:
		case during && s.Kind != bench.Read:
			t.Errorf("the node got a write: %+v", s)
		case during && s.Class == bench.Probe && writtenElsewhere[s.Key]:
			probes++
		case s.Sent > fault.End && s.Kind == bench.Write:
			writesAfter++
		}
	}
	if probes < 50 || writesAfter == 0 || fault.Evidence == "" {
		t.Errorf("%d probes read keys of other nodes, %d writes followed the fault, and the evidence is %q", probes, writesAfter, fault.Evidence)
	}
	if again := once("round-robin"); !slices.Equal(got.samples, again.samples) {
		t.Error("the same seed gave another trial")
	}
	retrying := once("round-robin + retry").Result.Faults[0]
	if retrying.NA == "" {
		t.Errorf("with retries, which choose their own nodes, the fault is %+v", retrying)
	}
	messages := golden.Open(t)
	messages.Check(t, "evidence", golden.Words(fault.Evidence))
	messages.Check(t, "with retries", retrying.NA)
}
