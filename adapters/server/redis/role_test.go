package redis_test

import (
	"errors"
	"net"
	"testing"

	"nines/testbed/support/livetest"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

func TestOnlyTheMasterIsWritten(t *testing.T) {
	t.Parallel()
	start := func(at host.Place) *goredis.Client {
		_, port, _ := net.SplitHostPort(at.Client)
		nodetest.Serve(t, at.Client, testenv.Program(t, "redis-server"), "--port", port, "--bind", "127.0.0.1", "--save", "", "--replica-read-only", "no")
		c := goredis.NewClient(&goredis.Options{Addr: at.Client, ReadTimeout: livetest.Timeout})
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	n1, n2 := host.Place{Name: "n1", Client: nodetest.Free(t)}, host.Place{Name: "n2", Client: nodetest.Free(t)}
	first := start(n1)
	s := redis.NewThere(redis.Config{}, redis.Access{})
	defer s.Close()
	write := func(at host.Place, key uint64) error {
		session, _ := s.Dial(t.Context(), at, "nines/ABCDEFGHIJKL/", 0) // it cannot fail
		_, err := session.Do(t.Context(), &bench.Op{Kind: bench.Write, Key: key, Arg: 1, Size: bench.MinValueSize})
		return err
	}
	wantLeader := func(at host.Place, want string) {
		t.Helper()
		var got bench.Status
		livetest.Await(t, "the status of "+at.Name, func() (err error) {
			got, err = s.Status(t.Context(), at)
			return err
		})
		if got.Leader != want {
			t.Fatalf("%s names the master %q, want %q", at.Name, got.Leader, want)
		}
	}
	wantLeader(n1, "n1")
	if _, err := s.Status(t.Context(), n2); err == nil {
		t.Fatal("n2 responded before its start")
	}

	// A replica that was configured with REPLICAOF comes back from a restart as a master.
	second := start(n2)
	wantLeader(n2, "n1")
	if err := write(n2, 1); err != nil || first.DBSize(t.Context()).Val() != 1 || second.DBSize(t.Context()).Val() != 0 {
		t.Fatalf("a write through the node that came back did not reach the master: %v", err)
	}

	// The client has not seen the demotion yet. The new source never responds, so the replica keeps its keys.
	leftovers, err := s.Stored(t.Context(), n1)
	_, port, _ := net.SplitHostPort(nodetest.Free(t))
	if err := errors.Join(err, first.Do(t.Context(), "replicaof", "127.0.0.1", port).Err()); err != nil {
		t.Fatal(err)
	}
	if err := write(n1, 2); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a write to a writable replica: %v, want a rejection", err)
	}
	if err := leftovers[0].Remove(t.Context()); err == nil || first.DBSize(t.Context()).Val() != 1 {
		t.Errorf("the keys of a writable replica have changed: %v", err)
	}
	wantLeader(n1, "")
	wantLeader(n2, "n2")
}
