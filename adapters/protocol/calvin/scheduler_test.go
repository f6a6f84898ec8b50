package calvin

import (
	"slices"
	"testing"

	"nines/adapters/commit"
	"nines/bench"
	"nines/testbed/support/committest"
)

// scheduled returns shard 0 of two, after it has received the transactions as epoch 1.
func scheduled(all ...[]bench.Micro) *scheduler {
	b := batches{Through: 1}
	for i, micros := range all {
		r := request{ticket: ticket{Serial: uint64(i)}, micros: micros}
		b.Txns = append(b.Txns, &transaction{position{Epoch: 1, Index: i}, r, split(micros, 2)})
	}
	s := newScheduler(emptyCheckpoint(2), 0, false, nil)
	s.onBatches(0, b)
	s.onBatches(1, batches{Through: 1})
	s.run()
	return s
}

func wantResults(t *testing.T, s *scheduler, want ...uint64) {
	t.Helper()
	var got []uint64
	for _, r := range s.unsent[0].Results {
		got = append(got, r.Ticket.Serial)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the transactions %v have results, want %v", got, want)
	}
}

func add(key uint64) bench.Micro  { return bench.Micro{Kind: bench.Add, Key: key, Arg: 1} }
func read(key uint64) bench.Micro { return bench.Micro{Kind: bench.Read, Key: key} }

// nextKey returns the next key of shard 0.
func nextKey(after uint64) uint64 {
	key := after + 1
	for commit.Owner(key, 2) != 0 {
		key++
	}
	return key
}

func TestOnlyConflictsWait(t *testing.T) {
	x := nextKey(0)
	y := nextKey(x)
	z := nextKey(y)
	s := scheduled(
		[]bench.Micro{read(x), add(x), read(y), add(committest.KeyOf(1))}, // waits for a verdict
		[]bench.Micro{read(x)},
		[]bench.Micro{read(y)}, // shares the lock
		[]bench.Micro{add(y)},
		[]bench.Micro{read(y)}, // must not pass the writer
		[]bench.Micro{add(z)},
	)
	wantResults(t, s, 0, 2, 5)

	d := newDecoder(s.appendCheckpoint(nil, make([]horizon, 2)))
	if c := d.checkpoint(2); c.executed != 0 || len(c.values[z]) > 0 {
		t.Errorf("the checkpoint has a part of epoch 1: %+v", c)
	}

	s.onVerdict(1, verdict{Epoch: 1})
	s.run()
	wantResults(t, s, 0, 2, 5, 1, 3, 4)
	if s.executed != 1 || len(s.locks.byKey) > 0 {
		t.Errorf("epoch %d is executed, and %d keys are locked", s.executed, len(s.locks.byKey))
	}
}
