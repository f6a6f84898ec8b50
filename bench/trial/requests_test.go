package trial_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/bench"
	"nines/bench/trial"
)

// runIdle runs a fault from 1 s to 9 s, without any other load.
func runIdle(t *testing.T, fault string) (bench.Interval, []bench.Sample) {
	got := run(t, func(t *testing.T) trial.Config {
		c := readyOn(t, func(h *inproc.Config) { h.Queued = true }, "raft", three, nil, step(t, fault, time.Second, 8*time.Second))
		c.Facts.Duration = 10 * time.Second
		c.Facts.Abandon = 10 * time.Second
		c.Facts.Probe = 0
		c.Load.Arrivals = func(_, until time.Duration) bench.Arrivals { return bench.Constant(1, until, until) }
		return c
	})
	requests := slices.DeleteFunc(got.samples, func(s bench.Sample) bool { return s.Class != bench.Main })
	if offered := got.Result.Facts.Offered; offered != uint64(len(requests)) {
		t.Errorf("%d requests were recorded, and %d offered", len(requests), offered)
	}
	return got.Result.Faults[0], requests
}

func TestRequestsAndReadKeys(t *testing.T) {
	t.Parallel()
	_, requests := runIdle(t, "requests({n1, n3}, 20) for 1s, read-keys(n2)")
	var count [3]int
	written := map[uint64]bool{}
	read := map[uint64]bool{}
	for _, s := range requests {
		count[s.Node]++
		if s.Kind == bench.Write {
			written[s.Key] = true
		} else if s.Node == 1 {
			read[s.Key] = true
		}
	}
	if count != [3]int{20, len(written), 20} || len(written) == 0 || !maps.Equal(written, read) {
		t.Errorf("the nodes got %v requests, which wrote %v and read back %v", count, written, read)
	}
}

func TestHealingDiscardsRequests(t *testing.T) {
	t.Parallel()
	if _, requests := runIdle(t, "requests(n1, 5000) for 500ms, isolate(n2)"); len(requests) != 400 {
		t.Errorf("%d requests were sent in 500 ms, want 400", len(requests))
	}
}

func TestStageEndsAtAnAcknowledgement(t *testing.T) {
	t.Parallel()
	fault, requests := runIdle(t, "delay(all, 30ms) + requests(leader, 8) until ack, isolate(all) for 7s")
	first := bench.Never
	for _, s := range requests {
		if s.Kind == bench.Write && s.Outcome == bench.OK {
			first = min(first, s.Done)
		}
	}
	if after := fault.Cuts[0].From - first; after < 0 || after > 5*time.Millisecond {
		t.Errorf("the next stage began %v after the first acknowledged write", after)
	}
}

// With delay in its place, the later requests would wait behind the held messages.
func TestHeldMessagesAreOvertaken(t *testing.T) {
	t.Parallel()
	fault, requests := runIdle(t, "hold-back(rest -> leader, 5s) + requests(leader, 4) for 50ms, requests(leader, 4)")
	healed := fault.Start + 50*time.Millisecond
	for _, s := range requests {
		if s.Outcome != bench.OK || s.Done < healed || s.Done > healed+time.Second {
			t.Errorf("want a success soon after %v: %+v", healed, s)
		}
	}
	if len(requests) != 8 || fault.Evidence == "" {
		t.Errorf("%d requests under %+v", len(requests), fault)
	}
}

func TestRequestsRespectReadsOnly(t *testing.T) {
	t.Parallel()
	_, requests := runIdle(t, "reads-only(n1) + requests(n1, 20)")
	misdirected := func(s bench.Sample) bool { return (s.Node == 0) != (s.Kind == bench.Read) }
	if len(requests) != 20 || slices.ContainsFunc(requests, misdirected) {
		t.Errorf("want the reads at n1 and the writes elsewhere: %+v", requests)
	}
}
