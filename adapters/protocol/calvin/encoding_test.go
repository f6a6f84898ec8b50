package calvin

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"nines/adapters/replica/step"
	"nines/bench"
)

func emptyNode(t testing.TB) *node {
	env := step.Config{Members: []string{"n1", "n2"}, Rand: rand.New(rand.NewPCG(1, 1)), Tick: ms}
	n, err := newNode(config{Replicas: 1}, env)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func requestEntry() []byte {
	return appendRequest([]byte{entryRequest}, &request{micros: deposit().Txn.Micros})
}

func sealEntry() []byte { return appendNumber([]byte{entrySeal}, 1) }

// executeAll must not panic on anything that a decoder has accepted.
func executeAll(n *node) {
	n.feeds.feedLocally()
	n.scheduler.onBatches(1, batches{Through: n.sequencer.sealed})
	n.scheduler.run()
}

func FuzzEntry(f *testing.F) {
	f.Add(requestEntry())
	f.Add(sealEntry())
	f.Fuzz(func(t *testing.T, entry []byte) {
		n := emptyNode(t)
		if n.sequencer.Apply(entry, 0) == nil && n.sequencer.Apply(sealEntry(), 0) == nil {
			executeAll(n)
		}
	})
}

func FuzzSnapshot(f *testing.F) {
	n := emptyNode(f)
	for _, entry := range [][]byte{requestEntry(), sealEntry(), requestEntry()} {
		if err := n.sequencer.Apply(entry, 0); err != nil {
			f.Fatal(err)
		}
	}
	f.Add(n.sequencer.Snapshot())
	f.Fuzz(func(t *testing.T, snapshot []byte) {
		n := emptyNode(t)
		if n.sequencer.Restore(snapshot) != nil {
			return
		}
		if err := n.sequencer.Restore(n.sequencer.Snapshot()); err != nil {
			t.Fatal(err)
		}
		executeAll(n)
	})
}

func FuzzCheckpoint(f *testing.F) {
	encode := func(s *scheduler) []byte { return s.appendCheckpoint(appendBytes(nil, nil), make([]horizon, 2)) }
	s := scheduled(deposit().Txn.Micros, []bench.Micro{add(nextKey(10))})
	s.onVerdict(1, verdict{Epoch: 1})
	s.run()
	f.Add(encode(s))
	f.Fuzz(func(t *testing.T, file []byte) {
		n := emptyNode(t)
		if _, err := n.recovery.load(file); err != nil {
			return
		}
		want := n.scheduler.values
		if _, err := n.recovery.load(encode(n.scheduler)); err != nil {
			t.Fatal(err)
		}
		for key, value := range want {
			if got := n.scheduler.read(key); !bytes.Equal(got, value) {
				t.Errorf("key %d has %x, want %x", key, got, value)
			}
		}
	})
}
