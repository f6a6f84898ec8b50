package pg2pc_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"go.uber.org/goleak"

	"nines/adapters/commit"
	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/adapters/server"
	"nines/adapters/server/pg2pc"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// forbidden is the reason why this system allows no sandbox, or nil.
var forbidden error

func TestMain(m *testing.M) {
	if code, mine := pg2pc.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	code, inside, err := nodetest.Enter(os.Args, os.Stdout, os.Stderr)
	if forbidden = err; err == nil && !inside {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}

var program = server.Program{Name: "postgres", Off: "/usr/lib/postgresql/*/bin/postgres", Debian: "postgresql"}

// start starts three nodes and records their in-doubt events.
func start(t *testing.T) (c *server.Cluster, places []host.Place, doubts func() []bench.Event) {
	t.Helper()
	path, err := program.Find("", "")
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	testenv.Require(t, errors.Join(forbidden, err))
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var events []bench.Event
	nodes := []string{"n1", "n2", "n3"}
	site := nodetest.Sandbox(t, nodes...)
	got, err := server.Start(pg2pc.New(pg2pc.Config{Postgres: filepath.Dir(path), Self: self}))(host.World{
		Nodes: nodes, Site: site, Keys: "test/",
		Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
		Events: func(_ time.Time, e bench.Event) {
			mu.Lock()
			defer mu.Unlock()
			if e.Kind == bench.EventInDoubt {
				events = append(events, e)
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := got.Close(); err != nil {
			t.Error(err)
		}
	})
	return got.(*server.Cluster), site.Places(), func() []bench.Event {
		mu.Lock()
		defer mu.Unlock()
		return events
	}
}

// keysOf returns one key from the shard of each node.
func keysOf(nodes int) []uint64 {
	keys := make([]uint64, nodes)
	for k, missing := uint64(1), nodes; missing > 0; k++ {
		if i := commit.Owner(k, nodes); keys[i] == 0 {
			keys[i] = k
			missing--
		}
	}
	return keys
}

// The subtests share one cluster.
func TestCluster(t *testing.T) {
	c, places, doubts := start(t)
	t.Run("transactions", func(t *testing.T) { testTransactions(t, c) })
	t.Run("lost read lock", func(t *testing.T) { testLostReadLock(t, c, places) })
	t.Run("in doubt", func(t *testing.T) { testInDoubt(t, c, doubts) })
	t.Run("graceful stop", func(t *testing.T) { // the other coordinators keep their connections to n2 open
		ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
		defer cancel()
		if err := c.Stop(ctx, "n2"); err != nil || ctx.Err() != nil {
			t.Errorf("the server did not shut down: %v", errors.Join(err, ctx.Err()))
		}
	})
}

// testLostReadLock ends a transaction's session on n2 while the transaction waits for a lock on n3. Another
// transaction could then change both keys between its two reads, so it must not succeed.
func testLostReadLock(t *testing.T, c *server.Cluster, places []host.Place) {
	exec := func(node int) func(sql string, args ...any) int64 {
		conn, err := pgx.Connect(t.Context(), "postgres://"+pg2pc.User+"@"+places[node].ClientAt("5432")+"/postgres?sslmode=disable")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close(context.Background()) })
		return func(sql string, args ...any) int64 {
			tag, err := conn.Exec(t.Context(), sql, args...)
			if err != nil {
				t.Fatal(err)
			}
			return tag.RowsAffected()
		}
	}
	n2, n3, keys := exec(1), exec(2), keysOf(3)
	n3("begin; lock table kv")
	result := make(chan error, 1)
	go func() {
		txn := &bench.Txn{Micros: []bench.Micro{{Kind: bench.Read, Key: keys[1]}, {Kind: bench.Read, Key: keys[2]}}}
		_, err := livetest.Once(t, c)("n1", bench.Op{Kind: bench.Transact, Txn: txn})
		result <- err
	}()
	const terminate = "select pg_terminate_backend(pid) from pg_stat_activity where state = 'idle in transaction'"
	for len(result) == 0 && n2(terminate) == 0 {
		time.Sleep(5 * time.Millisecond)
	}
	n3("rollback")
	if err := <-result; !errors.Is(err, bench.ErrAborted) {
		t.Errorf("got %v, want an abort", err)
	}
}

// testTransactions checks that cross-shard transactions are atomic, and that a single register behaves as
// the checkers expect through every node.
func testTransactions(t *testing.T, c *server.Cluster) {
	ask := livetest.Definite(t, livetest.Once(t, c))
	nodetest.Registers(t, c.Nodes(), ask)
	keys := keysOf(3)
	move := func(from, to int, sum int64) error {
		txn := &bench.Txn{Micros: []bench.Micro{{Kind: bench.Add, Key: keys[from], Arg: uint64(-sum)}, {Kind: bench.Add, Key: keys[to], Arg: uint64(sum)}}}
		_, err := ask("n1", bench.Op{Kind: bench.Transact, Arg: 99, Txn: txn})
		return err
	}
	for _, k := range keys {
		if _, err := ask("n2", bench.Op{Kind: bench.Write, Key: k, Arg: 100}); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(move(0, 1, 30), move(1, 2, 130)); err != nil {
		t.Error(err)
	}
	if err := move(0, 1, 71); !errors.Is(err, bench.ErrAborted) {
		t.Errorf("an overdraft: got %v, want an abort", err)
	}
	for i, want := range []uint64{70, 0, 230} {
		if got, err := ask("n3", bench.Op{Kind: bench.Read, Key: keys[i]}); err != nil || got.Value != want {
			t.Errorf("account %d has %d, %v; want %d", i, got.Value, err, want)
		}
	}
}

// inDoubt returns the number of prepared transactions on n2 and n3, according to status requests that
// were sent after the call.
func inDoubt(t *testing.T, c *server.Cluster) (n int) {
	t.Helper()
	time.Sleep(server.Age) // earlier statuses expire
	livetest.Await(t, "the participants' status", func() error {
		a, b := c.Status("n2"), c.Status("n3")
		if n = a.InDoubt + b.InDoubt; !a.Up || !b.Up {
			return fmt.Errorf("got %+v and %+v, want both up", a, b)
		}
		return nil
	})
	return n
}

// crashUnderLoad crashes n1 while it coordinates transfers between two keys on other nodes.
func crashUnderLoad(t *testing.T, c *server.Cluster, from, to uint64) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	var committed atomic.Int64
	for i := range uint64(8) {
		clients.Go(func() {
			s, err := c.Dial(ctx, "n1", i)
			for n := uint64(1); err == nil && ctx.Err() == nil; n++ {
				txn := &bench.Txn{Micros: []bench.Micro{{Kind: bench.Add, Key: from, Arg: ^uint64(0)}, {Kind: bench.Add, Key: to, Arg: 1}}}
				if _, err := s.Do(ctx, &bench.Op{Kind: bench.Transact, Arg: n<<8 | i, Txn: txn, Size: 8}); err == nil {
					committed.Add(1)
				} else {
					time.Sleep(10 * time.Millisecond)
				}
			}
		})
	}
	livetest.Await(t, "transactions to commit", func() error {
		if n := committed.Load(); n < 5 {
			return fmt.Errorf("%d have committed, want 5", n)
		}
		return nil
	})
	if err := c.Crash("n1"); err != nil {
		t.Fatal(err)
	}
}

// testInDoubt checks that a coordinator crash leaves transactions in doubt until it restarts. Then all are
// resolved, and the total balance is unchanged.
func testInDoubt(t *testing.T, c *server.Cluster, doubts func() []bench.Event) {
	ask := livetest.Definite(t, livetest.Once(t, c))
	keys := keysOf(3)
	for _, k := range keys {
		if _, err := ask("n2", bench.Op{Kind: bench.Write, Key: k, Arg: 1_000_000}); err != nil {
			t.Fatal(err)
		}
	}
	// A crash may fall between two transactions. The checks after the loop cover all crashes.
	const maxCrashes = 40
	var earlier int // the number of events before the last restart
	for crashes, blocked := 0, false; !blocked; crashes++ {
		if crashes == maxCrashes {
			t.Fatalf("none of %d crashes left a transaction in doubt, want at least one", crashes)
		}
		crashUnderLoad(t, c, keys[1], keys[2])
		first := inDoubt(t, c) // a participant may still be executing the coordinator's last statement
		blocked = first > 0 && inDoubt(t, c) == first
		earlier = len(doubts())
		if err := c.Restart(t.Context(), "n1"); err != nil {
			t.Fatal(err)
		}
	}
	livetest.Await(t, "the coordinator to resolve its transactions", func() error {
		if n := inDoubt(t, c); n > 0 {
			return fmt.Errorf("%d are in doubt, want 0", n)
		}
		return nil
	})
	sum := uint64(0)
	for _, k := range keys {
		got, err := ask("n2", bench.Op{Kind: bench.Read, Key: k})
		if err != nil {
			t.Fatal(err)
		}
		sum += got.Value
	}
	if sum != 3_000_000 {
		t.Errorf("the accounts have %d together, want 3000000", sum)
	}
	events := doubts()[earlier:]
	if !slices.ContainsFunc(events, func(e bench.Event) bool { return e.Took >= 100*time.Millisecond && e.Locks == 1 && e.Txn != 0 }) {
		t.Errorf("the in-doubt events are %+v, want one of at least 100 ms with 1 lock and a transaction number", events)
	}
}
