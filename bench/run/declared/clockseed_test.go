package declared_test

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
)

// A clockSource seeds a new generator from the clock for each number.
type clockSource func(time.Time) int64

func (seed clockSource) Uint64() uint64 { return rand.NewPCG(uint64(seed(time.Now())), 1).Uint64() }

func TestSeedsFromTheClockCauseNoOutage(t *testing.T) {
	open := openOf(t, raft.System())
	for unit, source := range map[string]clockSource{"nanoseconds": time.Time.UnixNano, "microseconds": time.Time.UnixMicro} {
		s := system.System{Open: func(env replica.Env) (replica.Replica, error) {
			env.Rand = rand.New(source)
			return open(env)
		}}
		h, r, err := runOutside(t, s, "timing: {heartbeat: 20ms, election: 200ms}, faults: [{at: 1s, for: 5s, fault: crash(leader)}]")
		if err != nil || r.Facts.Failure != "" || r.Facts.Notes["duplicates"] != "" {
			t.Fatal(unit, err, r.Facts.Failure, r.Facts.Notes)
		}
		recovered := func(s bench.Sample) bool {
			return s.Kind == bench.Write && s.Outcome == bench.OK && s.Due > 2*time.Second && s.Done < 6*time.Second
		}
		if !slices.ContainsFunc(h.History, recovered) {
			t.Errorf("with seeds in %s, no write succeeded after the crash", unit)
		}
	}
}

func TestNodesStartAtDifferentTimes(t *testing.T) {
	open := openOf(t, raft.System())
	var mu sync.Mutex
	starts := make(map[int64]bool)
	s := system.System{Deduplicates: true, Open: func(env replica.Env) (replica.Replica, error) {
		mu.Lock()
		starts[time.Now().UnixMicro()] = true
		mu.Unlock()
		return open(env)
	}}
	const fields = "disk: {kind: memory, sync: 0s}, faults: [{at: 1s, for: 1s, fault: crash(all)}]" // an fsync in Open would separate them too
	if _, _, err := runOutside(t, s, fields); err != nil || len(starts) != 6 {
		t.Errorf("three nodes started twice, in the microseconds %v: %v", starts, err)
	}
}
