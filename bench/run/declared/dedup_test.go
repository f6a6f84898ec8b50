package declared_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/protocol/etcdraft"
	"nines/adapters/protocol/hashiraft"
	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/declared"
	"nines/docs/example/mirror"
)

// A flaw returns a value for a call. The system recognizes a duplicate only if its value equals the original's.
type flaw func(n *flawedNode, c replica.Call) any

type flawedNode struct {
	replica.Replica
	id      string
	session func(*flawedNode, replica.Call) uint64
}

func (n *flawedNode) Submit(c replica.Call) error {
	c.Session = n.session(n, c)
	return n.Replica.Submit(c)
}

func withFlaw(open replica.Open, f flaw) replica.Open {
	var sessions sync.Map
	var last atomic.Uint64
	session := func(n *flawedNode, c replica.Call) uint64 {
		id, _ := sessions.LoadOrStore([2]any{c.Session, f(n, c)}, last.Add(1))
		return id.(uint64)
	}
	return func(env replica.Env) (replica.Replica, error) {
		r, err := open(env)
		return &flawedNode{r, env.ID, session}, err
	}
}

func notFor(kind bench.Kind) flaw {
	return func(_ *flawedNode, c replica.Call) any {
		if c.Op.Kind == kind {
			return c.Attempt
		}
		return nil
	}
}

func notAt(node string) flaw {
	return func(n *flawedNode, c replica.Call) any {
		if n.id == node {
			return c.Attempt
		}
		return nil
	}
}

func perNode(n *flawedNode, _ replica.Call) any  { return n.id }
func inMemory(n *flawedNode, _ replica.Call) any { return n }

// notInFlight misses a duplicate that arrives before the original can have been committed.
func notInFlight() flaw {
	submitted := make(map[uint64]time.Time)
	return func(_ *flawedNode, c replica.Call) any {
		inFlight := time.Since(submitted[c.Session]) < 10*time.Millisecond
		submitted[c.Session] = time.Now()
		return inFlight
	}
}

// onlyLatest misses a duplicate once its session has moved on.
func onlyLatest() flaw {
	latest := make(map[uint64]uint64)
	return func(_ *flawedNode, c replica.Call) any {
		latest[c.Session] = max(latest[c.Session], c.Seq)
		return c.Seq < latest[c.Session]
	}
}

func TestCheck(t *testing.T) {
	must := func(open replica.Open, err error) replica.Open {
		if err != nil {
			t.Fatal(err)
		}
		return open
	}
	all := func(nodes int) declared.DedupConditions {
		return declared.DedupConditions{Nodes: nodes, CAS: true, Txns: true, Failovers: true, Restarts: true, Batch: replica.Batch{SnapshotEvery: 4, Trailing: 2}}
	}
	ownRaft := must(raft.Open(raft.DefaultConfig()))
	partitions := declared.DedupConditions{Nodes: 2, Failovers: true}
	for name, c := range map[string]struct {
		open   replica.Open
		under  declared.DedupConditions
		passes bool
	}{
		"a fixed leader":              {mirror.Open, all(2), true},
		"raft":                        {ownRaft, all(5), true},
		"a single node":               {ownRaft, all(1), true},
		"etcdraft":                    {must(etcdraft.Open(etcdraft.DefaultConfig())), all(3), true},
		"hashiraft":                   {must(hashiraft.Open(hashiraft.DefaultConfig())), all(3), true},
		"not for writes":              {withFlaw(mirror.Open, notFor(bench.Write)), all(2), false},
		"not for CAS":                 {withFlaw(mirror.Open, notFor(bench.CAS)), all(2), false},
		"not for transactions":        {withFlaw(mirror.Open, notFor(bench.Transact)), all(2), false},
		"not for an unused command":   {withFlaw(mirror.Open, notFor(bench.CAS)), partitions, true},
		"not in flight":               {withFlaw(mirror.Open, notInFlight()), all(2), false},
		"only the latest command":     {withFlaw(mirror.Open, onlyLatest()), all(2), false},
		"in memory":                   {withFlaw(mirror.Open, inMemory), all(2), false},
		"in memory, without restarts": {withFlaw(mirror.Open, inMemory), partitions, true},
		"only at the original's node": {withFlaw(ownRaft, perNode), declared.DedupConditions{Nodes: 3, Failovers: true}, false},
		"not at n1":                   {withFlaw(ownRaft, notAt("n1")), all(3), false},
		"not at n2":                   {withFlaw(ownRaft, notAt("n2")), all(3), false},
		"not at n3":                   {withFlaw(ownRaft, notAt("n3")), all(3), false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				err := declared.CheckDedup(c.open, replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second}, c.under)
				if (err == nil) != c.passes {
					t.Errorf("got %v, want passing to be %v", err, c.passes)
				}
			})
		})
	}
}
