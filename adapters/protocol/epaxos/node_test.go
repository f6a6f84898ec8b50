package epaxos

import (
	"errors"
	"slices"
	"testing"
	"time"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
)

func write(key uint64) bench.Op { return bench.Op{Kind: bench.Write, Key: key} }
func read(key uint64) bench.Op  { return bench.Op{Kind: bench.Read, Key: key} }

func transaction(micros ...bench.Micro) bench.Op {
	return bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: micros}}
}

func scan(from, count uint64) bench.Op {
	return transaction(bench.Micro{Kind: bench.Scan, Key: from, Arg: count})
}

func TestQuorums(t *testing.T) {
	for nodes, want := range map[int]quorums{1: {1, 1, 1}, 2: {2, 2, 2}, 3: {2, 2, 1}, 4: {3, 3, 2}, 5: {3, 3, 1}, 7: {4, 5, 2}, 9: {5, 6, 2}} {
		if got := quorumsOf(nodes); got != want {
			t.Errorf("%d nodes have the quorums %+v, want %+v", nodes, got, want)
		}
	}
}

func TestConflicts(t *testing.T) {
	readsOneWritesTwo := transaction(bench.Micro{Kind: bench.Read, Key: 1}, bench.Micro{Kind: bench.Add, Key: 2, Arg: 1})
	for _, c := range []struct {
		name string
		a, b bench.Op
		want bool
	}{
		{"writes of one key", write(1), write(1), true},
		{"writes of two keys", write(1), write(2), false},
		{"read and write", read(1), write(1), true},
		{"reads", read(1), read(1), false},
		{"read of a transaction's read set", readsOneWritesTwo, read(1), false},
		{"write to a transaction's read set", readsOneWritesTwo, write(1), true},
		{"read of a transaction's write set", readsOneWritesTwo, read(2), true},
		{"write within a scan", scan(1, 2), write(2), true},
		{"write after a scan", scan(1, 2), write(3), false},
		{"insert that a scan may reach", scan(2, 2), write(9), true},
		{"scans", scan(1, 9), scan(1, 9), false},
	} {
		for _, ops := range [][]bench.Op{{c.a, c.b}, {c.b, c.a}} {
			s := newSchedule(1, 3)
			s.submit(1, write(1), write(2))
			s.drain()
			s.submit(0, ops...)
			s.drain()
			if got := s.audit.decisions[id{0, 2}].deps.has(id{0, 1}); got != c.want {
				t.Errorf("%s: the second depends on the first: %v, want %v", c.name, got, c.want)
			}
		}
	}
}

func TestBatchSharesMessagesButNoConflicts(t *testing.T) {
	s := newSchedule(1, 3)
	s.submit(2, write(1))
	s.sync(2)
	s.hosts[2] = host{}
	s.drain()
	s.submit(0, write(1), write(2), write(3))
	s.sync(0)
	if toPeer := slices.DeleteFunc(slices.Clone(s.inFlight), func(e envelope) bool { return e.to != 1 }); len(toPeer) != 1 {
		t.Errorf("three commands took %d messages to a node, want 1", len(toPeer))
	}
	var keys []uint64
	for _, r := range s.drain() {
		keys = append(keys, r.Call.Op.Key)
	}
	if !slices.Equal(keys, []uint64{2, 3}) {
		t.Errorf("the writes of keys %v are done, want all but that of key 1", keys)
	}
}

func TestDuplicates(t *testing.T) {
	s := newSchedule(1, 3)
	attempt := func(seq, number uint64) []step.Reply {
		op := bench.Op{Kind: bench.CAS, Arg: 7, Size: bench.MinValueSize}
		return s.step(0, step.Input{Calls: []replica.Call{{Session: 1, Seq: seq, Attempt: number, Op: op}}}, nil)
	}
	attempt(2, 1)
	attempt(2, 2)
	got := slices.Concat(s.drain(), attempt(2, 3), attempt(1, 4))
	if len(got) != 3 || got[0].Call.Attempt != 2 || got[1].Reply != got[0].Reply || !errors.Is(got[2].Err, kv.ErrStale) {
		t.Errorf("got %+v, want the same reply to attempts 2 and 3, and then a stale command", got)
	}
	if len(s.audit.commands) != 1 {
		t.Errorf("%d commands were committed, want 1", len(s.audit.commands))
	}
}

func TestIsolatedNodeBoundsItsRequests(t *testing.T) {
	s := newSchedule(1, 3)
	calls := slices.Repeat([]replica.Call{{Op: read(1)}}, maxRequests+1)
	replies := s.step(0, step.Input{Ticks: 10, Calls: calls}, nil)
	if len(replies) != 1 || !errors.Is(replies[0].Err, bench.ErrRejected) || s.audit.sent[msgPreAccept] != 0 {
		t.Errorf("%d replies and %d proposals, want only one rejection", len(replies), s.audit.sent[msgPreAccept])
	}
}

func TestMemoryAndLogStayBoundedWhileANodeIsDown(t *testing.T) {
	const every = 100
	a := newAudit()
	var instances, records, snapshotBytes int
	logged := map[int]int{}
	a.afterStep = func(n *node, out *step.Output) {
		held := len(n.attempts)
		for r := range n.rows {
			held += len(n.rows[r].instances) + len(n.store.anyKey.writers()[r].pending)
		}
		logged[n.self] += len(out.Records)
		if out.Compact != nil {
			logged[n.self] = len(out.Compact.Head)
		}
		if n.self != 2 {
			instances = max(instances, held)
			records = max(records, logged[n.self])
			snapshotBytes = max(snapshotBytes, len(n.snapshots.latest))
		}
	}
	w := sim.Config{
		Nodes: 3, New: a.machines(noBug), Seed: 1, HeartbeatTicks: 2, ElectionTicks: 10, Tick: 2 * ms,
		Batch:   replica.Batch{SnapshotEvery: every, Trailing: 10},
		Clients: 8, Duration: 5 * time.Second,
		Faults: []sim.Fault{{At: 100 * ms, Point: pointDecided, Do: sim.Kill, Whom: "n3"}},
	}
	w.Registers(10)
	h, err := simulate(t, w)
	if err != nil {
		t.Fatal(err)
	}
	if len(a.commands) < 30*every || instances > 2*every || records > 5*every || snapshotBytes > 2000 {
		t.Errorf("%d commands took up to %d instances, %d records and a snapshot of %d bytes", len(a.commands), instances, records, snapshotBytes)
	}
	if !slices.ContainsFunc(h.Events, func(e bench.Event) bool { return e.Kind == bench.EventInstalled }) {
		t.Error("the node caught up without a snapshot")
	}
}

func TestRunsRepeat(t *testing.T) {
	for seed := range uint64(5) {
		first, err1 := sim.Run(randomWorld(seed, machines(noBug)))
		second, err2 := sim.Run(randomWorld(seed, machines(noBug)))
		if err := errors.Join(err1, err2); err != nil || !slices.Equal(first.Samples, second.Samples) {
			t.Errorf("seed %d gave two histories (error: %v)", seed, err)
		}
	}
}
