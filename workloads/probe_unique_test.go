package workloads

import (
	"testing"

	"nines/bench"
	"nines/results/measure/shard"
)

// Each probe write uses a new key on the next shard. Reads target the key last acknowledged by any node,
// and all keys are read back.
func TestProbesWriteOnce(t *testing.T) {
	for name, cfg := range map[string]Config{
		"one for all": {Keys: 10},
		"with owners": {Keys: 10, Owners: 3, Owner: func(key uint64) int { return int(key * 0x9e3779b97f4a7c15 >> 32 % 3) }},
	} {
		w := workload(t, "ycsb-a", cfg)
		probes := []bench.Source{w.ProbeOnce(0), w.ProbeOnce(1), w.ProbeOnce(2)}
		turns := max(1, cfg.Owners)
		written, last := map[uint64]int{}, map[int]uint64{}
		for i := range 60 * turns {
			for node, p := range probes {
				var op bench.Op
				if !p.Next(&op) {
					t.Fatalf("%s: the probes of %d end", name, node)
				}
				owner := 0
				if cfg.Owner != nil {
					if owner = cfg.Owner(op.Key); owner != shard.OfProbe(op.Key) {
						t.Errorf("%s: key %x is of %d", name, op.Key, owner)
					}
				}
				if i/turns%2 == 0 {
					written[op.Key]++
					if op.Kind != bench.Write || op.Arg == 0 {
						t.Fatalf("%s: operation %d is %+v", name, i, op)
					}
					if node != 1 { // node 1's writes are never acknowledged
						p.(bench.Observer).Observe(&op, bench.Reply{})
						last[owner] = op.Key
					}
				} else if op.Kind != bench.Read || op.Key != last[owner] {
					t.Errorf("%s: operation %d of node %d reads %x, want %x", name, i, node, op.Key, last[owner])
				}
			}
		}
		if len(written) != 90*turns {
			t.Errorf("%s: %d keys, want %d", name, len(written), 90*turns)
		}
		final := w.Final(1, 3)(0)
		for _, op := range take(final, 1000) {
			if written[op.Key] == 0 && op.Key >= 10 {
				t.Errorf("%s: %x is read, and was not written", name, op.Key)
			}
			delete(written, op.Key)
		}
		if len(written) > 0 {
			t.Errorf("%s: %d keys are not read back", name, len(written))
		}
	}
}
