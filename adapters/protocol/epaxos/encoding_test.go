package epaxos

import (
	"testing"

	"nines/adapters/disk"
	"nines/adapters/replica/step"
)

// FuzzRecover covers the decoders of snapshots, records and payloads. What they accept must survive another snapshot.
func FuzzRecover(f *testing.F) {
	s := newSchedule(1, 3)
	s.audit.nodes[0].env.Batch.SnapshotEvery = 1
	s.submit(0, write(1), read(1), scan(1, 2))
	s.drain()
	for _, r := range s.hosts[0].disk.Records {
		f.Add(s.audit.nodes[0].snapshots.latest, r.Kind, r.Data)
		f.Add([]byte{}, r.Kind, r.Data)
	}
	env := s.hosts[0].env
	f.Fuzz(func(t *testing.T, state []byte, kind byte, data []byte) {
		n := newNode(env, noBug)
		if n.Recover(step.Stable{Index: uint64(len(state)), Snapshot: state, Records: []disk.Record{{Kind: kind, Data: data}}}) != nil {
			return
		}
		n.snapshots.installing = true
		n.Step(step.Input{}, &step.Output{})
		again := newNode(env, noBug)
		if err := again.Recover(step.Stable{Index: 1, Snapshot: n.snapshots.latest}); err != nil || again.store.applied != n.store.applied {
			t.Errorf("a snapshot of %d writes restores %d (error: %v)", n.store.applied, again.store.applied, err)
		}
	})
}
