package percolator

import (
	"testing"
	"time"

	"nines/adapters/commit"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/bench"
)

// keyOf returns the next key of one of three shards.
func keyOf(shard int, key uint64) uint64 {
	for commit.Owner(key, 3) != shard {
		key++
	}
	return key
}

// The manual derives these numbers. Each node is sent the transaction in turn, and all but the coordinator forward it.
func TestLatencyEqualsTheRoundTrips(t *testing.T) {
	const roundTrip, fsync = 10 * time.Millisecond, time.Millisecond
	for _, tc := range []struct {
		name                     string
		kind                     bench.Kind
		shards                   []int
		trips, withLease, fsyncs time.Duration
	}{
		{"transfer", bench.Add, []int{1, 2}, 9, 6, 2},
		{"transfer coordinated by the oracle", bench.Add, []int{0, 1}, 7, 4, 2},
		{"read-only transaction", bench.Read, []int{1, 2}, 4, 2, 0},
		{"write of one key", bench.Write, []int{1}, 6, 4, 2},
		{"read of one key", bench.Read, []int{1}, 1, 0, 0},
	} {
		for lease, trips := range map[bool]time.Duration{false: tc.trips, true: tc.withLease} {
			v := variant{lease: lease}
			w := sim.Config{
				Nodes: 9, New: v.machines(raftshard.DefaultConfig()), Serves: raftshard.Serves,
				Tick: 10 * time.Millisecond, HeartbeatTicks: heartbeat, ElectionTicks: election,
				Think: time.Nanosecond, Network: sim.Network{Delay: roundTrip / 2}, Force: fsync, Duration: 5 * time.Second,
			}
			for node := range uint64(w.Nodes) {
				txn := new(bench.Txn)
				for _, shard := range tc.shards {
					txn.Micros = append(txn.Micros, bench.Micro{Kind: tc.kind, Key: keyOf(shard, 1000*node), Arg: 1})
				}
				w.Finals = append(w.Finals, bench.Op{Kind: bench.Transact, Arg: 1, Size: 8, Txn: txn})
			}
			h, err := sim.Run(w)
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range h.Samples[3*tc.shards[0]:][:3] {
				want := trips*roundTrip + tc.fsyncs*fsync
				if h.Statuses[s.Node].Leader != h.Nodes[s.Node] {
					want += roundTrip
				}
				if got := (s.Done - s.Sent).Round(time.Microsecond); got != want || s.Outcome != bench.OK {
					t.Errorf("%s at %s, lease %t: %v after %v, want %v", tc.name, h.Nodes[s.Node], lease, s.Outcome, got, want)
				}
			}
		}
	}
}
