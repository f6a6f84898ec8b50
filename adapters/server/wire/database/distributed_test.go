package database_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// A store holds tables of one row. The nodes of a distributed database share one.
type store struct {
	sync.Mutex
	tables map[string]uint64
}

func newStore() *store { return &store{tables: make(map[string]uint64)} }

// A fakeNode is a [database.Pool] over a store.
type fakeNode struct {
	database.Pool
	*store
	role   database.Role
	down   bool
	writes int
}

func peer(s *store) *fakeNode {
	return &fakeNode{store: s, role: database.Role{Writable: true, Peer: true}}
}

func standalone(id string) *fakeNode {
	return &fakeNode{store: newStore(), role: database.Role{Writable: true, ServerID: id}}
}

func groupPrimary(group string) *fakeNode {
	return &fakeNode{store: newStore(), role: database.Role{Writable: true, Primary: "itself", Group: group}}
}

func (n *fakeNode) Role(context.Context) (database.Role, error) {
	if n.down {
		return database.Role{}, errors.New("down")
	}
	return n.role, nil
}

func (n *fakeNode) Do(_ context.Context, t database.Table, op *bench.Op) (bench.Reply, error) {
	n.Lock()
	defer n.Unlock()
	value, exists := n.tables[t.Name]
	if !exists {
		return bench.Reply{}, database.ErrNoTable
	}
	if op.Kind == bench.Write {
		n.tables[t.Name] = op.Arg
		n.writes++
	}
	return bench.Reply{Value: value}, nil
}

func (n *fakeNode) Create(_ context.Context, table string) error {
	n.tables[table] = 0
	return nil
}

func (n *fakeNode) Drop(_ context.Context, table string) error {
	delete(n.tables, table)
	return nil
}

func (n *fakeNode) Tables(context.Context) ([]string, error) {
	return slices.Collect(maps.Keys(n.tables)), nil
}

func (*fakeNode) Rows(context.Context, string, func(string, database.Row) bool) error { return nil }

func (*fakeNode) Close() {}

const fakeKeys = "nines/ABCDEFGHIJKL/"

// A fakeCluster is a client that has polled its nodes once, in order.
type fakeCluster struct {
	*database.Existing
	t     *testing.T
	nodes []*fakeNode
}

func place(i int) host.Place { return host.Place{Name: fmt.Sprint("n", i+1)} }

func joinFakes(t *testing.T, a database.Access, nodes ...*fakeNode) fakeCluster {
	byName := make(map[string]*fakeNode)
	s := database.NewExisting(func(at host.Place, _ database.DialFunc, _ int) (database.Pool, error) { return byName[at.Name], nil }, a)
	t.Cleanup(func() { s.Close() })
	for i, n := range nodes {
		byName[place(i).Name] = n
		_, _ = s.Status(t.Context(), place(i)) // it may be down
	}
	return fakeCluster{s, t, nodes}
}

func (c fakeCluster) send(node int, kind bench.Kind) (uint64, error) {
	s, err := c.Dial(c.t.Context(), place(node), fakeKeys, 0)
	if err != nil {
		return 0, err
	}
	r, err := s.Do(c.t.Context(), &bench.Op{Kind: kind, Arg: 7})
	return r.Value, err
}

// wantServed checks that a write and a read succeed through each node, and that it names the leader.
func (c fakeCluster) wantServed(leader string, nodes ...int) {
	c.t.Helper()
	for _, i := range nodes {
		_, failed := c.send(i, bench.Write)
		if got, err := c.send(i, bench.Read); got != 7 || failed != nil {
			c.t.Errorf("node %d: write: %v; read %d: %v", i, failed, got, err)
		}
		if got, err := c.Status(c.t.Context(), place(i)); got.Leader != leader {
			c.t.Errorf("node %d reports %+v (%v), want the leader %s", i, got, err, leader)
		}
	}
}

// wantClean cleans through the first node that can, and checks that no table remains.
func (c fakeCluster) wantClean() {
	c.t.Helper()
	for i := range c.nodes {
		if _, err := c.Clean(c.t.Context(), place(i), fakeKeys); err == nil {
			break
		}
	}
	for i, n := range c.nodes {
		if len(n.tables) > 0 {
			c.t.Errorf("node %d still has %v", i, n.tables)
		}
	}
}

func TestPeersServeTheirOwnSessions(t *testing.T) {
	shared := newStore()
	c := joinFakes(t, database.Access{}, peer(shared), peer(shared), peer(shared))
	c.wantServed("n1", 2, 1, 0)
	for i, n := range c.nodes {
		if n.writes != 1 {
			t.Errorf("node %d got %d writes, want 1", i, n.writes)
		}
	}
	c.wantClean()
}

func TestUnrelatedWritableServersAreRefused(t *testing.T) {
	for name, nodes := range map[string][]*fakeNode{
		"two servers":            {standalone("a"), standalone("b")},
		"two clusters":           {peer(newStore()), peer(newStore())},
		"a cluster and a server": {peer(newStore()), standalone("a")},
		"a server and a cluster": {standalone("a"), peer(newStore())},
		"unknown groups":         {groupPrimary(database.UnknownGroup), groupPrimary(database.UnknownGroup)},
	} {
		c := joinFakes(t, database.Access{}, nodes...)
		for i, n := range nodes {
			if _, err := c.send(i, bench.Write); !errors.Is(err, bench.ErrRejected) || n.writes+len(n.tables) > 0 {
				t.Errorf("%s: node %d has %d writes and the tables %v: %v", name, i, n.writes, n.tables, err)
			}
		}
	}
}

func TestUnrelatedServerThatWasDownIsNotWritten(t *testing.T) {
	for _, late := range []*fakeNode{peer(newStore()), standalone("a")} {
		late.down = true
		c := joinFakes(t, database.Access{}, late, peer(newStore()))
		c.wantServed("n2", 1)
		late.down = false
		if _, err := c.send(0, bench.Write); !errors.Is(err, refusal.ErrUnsuitable) {
			t.Errorf("a write to %+v: %v", late.role, err)
		}
		c.wantServed("n2", 1)
		c.wantClean()
	}
}

func TestOneGroupStoresTheTable(t *testing.T) {
	for _, coordinatorIsLate := range []bool{false, true} {
		worker, coordinator := groupPrimary("1"), groupPrimary(database.CoordinatorGroup)
		coordinator.down = coordinatorIsLate
		c := joinFakes(t, database.Access{ReplicaReads: true}, worker, coordinator, groupPrimary("2"))
		leader := "n2"
		if coordinatorIsLate {
			leader = "n1"
		}
		c.wantServed(leader, 0)
		coordinator.down = false
		c.wantServed(leader, 1, 2, 0)
		if err := c.ScanReplica(t.Context(), place(0), fakeKeys, nil); !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("groups were compared as replicas: %v", err)
		}
		c.wantClean()
	}
}

func TestEachGroupListsItsLeftovers(t *testing.T) {
	worker := groupPrimary("1")
	joinFakes(t, database.Access{}, worker).wantServed("n1", 0)
	c := joinFakes(t, database.Access{}, groupPrimary(database.CoordinatorGroup), worker)
	if found, err := c.Stored(t.Context(), place(1)); len(found) != 1 || !c.StoresPerNode() {
		t.Errorf("found %v (%v), per node: %t", found, err, c.StoresPerNode())
	}
}

// A server that comes back writable is not the primary until the primary is demoted or down.
func TestPrimaryStaysWhileItIsWritable(t *testing.T) {
	for name, end := range map[string]func(*fakeNode){
		"demoted": func(n *fakeNode) { n.role.Writable = false },
		"down":    func(n *fakeNode) { n.down = true },
	} {
		current, returning := standalone("a"), standalone("b")
		returning.down, returning.role.Unelected = true, true
		c := joinFakes(t, database.Access{}, current, returning)
		c.wantServed("n1", 0)
		returning.down = false
		c.wantServed("n1", 1, 0)
		if _, err := c.Stored(t.Context(), place(1)); err == nil || returning.writes+len(returning.tables) > 0 {
			t.Errorf("%s: the server that came back was used", name)
		}
		end(current)
		_, _ = c.Status(t.Context(), place(0)) // it may be down
		c.wantServed("n2", 1)
	}
}

// A partitioned primary of Group Replication stays writable, although its commits hang.
func TestElectedPrimaryTakesOverFromOneThatIsStillWritable(t *testing.T) {
	partitioned, elected := standalone("a"), standalone("b")
	elected.role.Writable = false
	c := joinFakes(t, database.Access{}, partitioned, elected)
	c.wantServed("n1", 0, 1)
	elected.role.Writable = true
	c.wantServed("n2", 1)
	before := partitioned.writes
	if _, err := c.send(0, bench.Write); err != nil || partitioned.writes != before {
		t.Errorf("the former primary got %d further writes: %v", partitioned.writes-before, err)
	}
}
