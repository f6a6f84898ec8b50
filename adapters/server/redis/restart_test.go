package redis_test

import (
	"errors"
	"fmt"
	"net"
	"testing"

	"nines/testbed/support/livetest"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
	"nines/testbed/support/sentineltest"
)

// After a failover, the old master and its Sentinel restart, and for a moment both still take that node for
// the master. It would lose the writes that it accepts then.
func TestRestartedSentinel(t *testing.T) {
	t.Parallel()
	for name, newServer := range map[string]func(*testing.T, host.Site) (server.Server, []host.Place){
		"started": func(_ *testing.T, site host.Site) (server.Server, []host.Place) {
			s := redis.New(redis.Config{})
			s.Processes(0, site.Places(), new(host.World))
			return s, site.Places()
		},
		"existing": func(t *testing.T, site host.Site) (server.Server, []host.Place) {
			s, all := redis.NewThere(redis.Config{}, redis.Access{}), nodetest.There(t, site, redis.SentinelPort).Places()
			if err := s.DetectSentinels(all); err != nil {
				t.Fatal(err)
			}
			return s, all
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			site := nodetest.New(t, "n1", "n2")
			old, next := site.Places()[0].ClientAt(redis.Port), site.Places()[1].ClientAt(redis.Port)
			var sentinels []*sentineltest.Sentinel
			for _, at := range site.Places() {
				nodetest.Serve(t, at.ClientAt(redis.Port), testenv.Program(t, "redis-server"), "--bind", at.Client, "--save", "")
				sentinels = append(sentinels, sentineltest.Start(t, at.ClientAt(redis.SentinelPort), old))
			}
			s, all := newServer(t, site)
			defer s.Close()
			poll := func(node int) error { _, err := s.Status(t.Context(), all[node]); return err }
			session, err := s.Dial(t.Context(), all[0], "", 1)
			if err != nil {
				t.Fatal(err)
			}
			var key uint64
			writeReaches := func(address string) error {
				key++
				_, err := livetest.Definite(t, livetest.Through(t, session))("n1", bench.Op{Kind: bench.Write, Key: key, Arg: key})
				c := goredis.NewClient(&goredis.Options{Addr: address, ReadTimeout: livetest.Timeout})
				defer c.Close()
				return errors.Join(err, c.Get(t.Context(), fmt.Sprintf("%016x", key)).Err())
			}
			livetest.Await(t, "the first master", func() error { return errors.Join(poll(0), poll(1), writeReaches(old)) })

			sentinels[0].Crash()
			sentinels[1].Name(next, 1)
			livetest.Await(t, "the new master", func() error { return errors.Join(poll(1), writeReaches(next)) })

			sentinels[0].Name(old, 0)
			livetest.Await(t, "the restarted Sentinel", func() error { return poll(0) })
			if err := writeReaches(next); err != nil {
				t.Errorf("a write after the restart did not reach the new master: %v", err)
			}
		})
	}
}

// Sentinels that do not respond at the start must not keep the clients from the master.
func TestUnresponsiveSentinels(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"status", "write"} {
		t.Run(first, func(t *testing.T) {
			t.Parallel()
			site := nodetest.New(t, "n1", "n2")
			late, hung := site.Places()[0], site.Places()[1]
			master := late.ClientAt(redis.Port)
			nodetest.Serve(t, master, testenv.Program(t, "redis-server"), "--bind", late.Client, "--save", "")
			s, all := redis.NewThere(redis.Config{}, redis.Access{}), nodetest.There(t, site, redis.SentinelPort).Places()
			defer s.Close()
			if err := s.DetectSentinels(all); err != nil {
				t.Fatal(err)
			}

			sentineltest.Start(t, late.ClientAt(redis.SentinelPort), master)
			l, err := net.Listen("tcp", hung.ClientAt(redis.SentinelPort))
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			if first == "status" {
				livetest.Await(t, "the master's address", func() error {
					status, err := s.Status(t.Context(), all[0])
					if err == nil && status.Leader != master {
						t.Fatalf("the leader is %q, want %s", status.Leader, master)
					}
					return err
				})
			}
			session, err := s.Dial(t.Context(), all[0], "", 1)
			if err != nil {
				t.Fatal(err)
			}
			livetest.Await(t, "a write", func() error {
				_, err := livetest.Through(t, session)("n1", bench.Op{Kind: bench.Write, Key: 1, Arg: 1})
				return err
			})
		})
	}
}
