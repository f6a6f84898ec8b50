package etcdraft_test

import (
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// A write costs one fsync on each node, even though the nodes later learn that it is committed. Reads
// and idle time cost none.
func TestFsyncCount(t *testing.T) {
	for _, tc := range []struct {
		name string
		open replica.Open
	}{{"adapter", open(t, nil)}, {"machine", step.Open(newMachine(t, nil))}} {
		synctest.Test(t, func(t *testing.T) {
			c := startOpen(t, tc.open, time.Millisecond, func(cfg *inproc.Config) { cfg.Batch.SnapshotEvery = 0 })
			for _, op := range []struct {
				bench.Op
				want uint64
			}{{bench.Op{Kind: bench.Write, Key: 1}, 3}, {bench.Op{Kind: bench.Read, Key: 1}, 0}} {
				before := c.Cost()
				const ops = 20
				for i := range uint64(ops) {
					op.Arg++
					if _, err := c.do(c.leader, i+1, op.Op); err != nil {
						t.Fatal(err)
					}
					time.Sleep(2 * heartbeat)
				}
				if got := c.Cost().Less(before).Syncs; got != ops*op.want {
					t.Errorf("%s: %d fsyncs for %d times %v, want %d for each", tc.name, got, ops, op.Kind, op.want)
				}
			}
		})
	}
}
