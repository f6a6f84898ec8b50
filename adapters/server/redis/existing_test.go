package redis_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/livetest"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// dump returns every key of a Redis with its exact value.
func dump(t *testing.T, address string) string {
	t.Helper()
	c := goredis.NewClient(&goredis.Options{Addr: address, ReadTimeout: livetest.Timeout})
	defer c.Close()
	keys, err := c.Keys(t.Context(), "*").Result()
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(keys)
	var out strings.Builder
	for _, k := range keys {
		dump, err := c.Dump(t.Context(), k).Result()
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&out, "%s %x %v\n", k, dump, c.TTL(t.Context(), k).Val())
	}
	return out.String()
}

// An existing Redis serves the clients of every node, also after a failover, and its data is unchanged
// afterwards.
func TestExistingCluster(t *testing.T) {
	t.Parallel()
	places := nodetest.New(t, "n1", "n2", "n3")
	theirs, err := startAt(t, places, redis.Config{DownAfter: never, AppendOnly: redis.Never})
	if err != nil {
		t.Fatal(err)
	}
	old := awaitLeader(t, theirs, "")
	site := nodetest.There(t, places, redis.Port)
	at := func(node string) string { return site.Places()[slices.Index(theirs.Nodes(), node)].Client }
	c := goredis.NewClient(&goredis.Options{Addr: at(old), ReadTimeout: livetest.Timeout})
	defer c.Close()
	if err := errors.Join(c.Set(t.Context(), "nines", "theirs", 0).Err(), c.RPush(t.Context(), "list", 1, 2, 3).Err(), c.Wait(t.Context(), 2, time.Minute).Err()); err != nil {
		t.Fatal(err)
	}
	before := dump(t, at(old))

	joined, err := server.Join(redis.NewThere(redis.Config{}, redis.Access{}), 50*time.Millisecond)(host.World{Nodes: site.Names(), Site: site, Keys: "nines/test/"})
	if err != nil {
		t.Fatal(err)
	}
	once := livetest.Once(t, joined)
	ask := livetest.Definite(t, once)
	livetest.AwaitSameLeader(t, joined.(bench.Inspector), theirs, site.Names())
	nodetest.Registers(t, site.Names(), ask)
	nodetest.Replicas(t, joined.(*server.Running), site.Names(), 3, 1)
	next := failOver(t, places, theirs, old)
	livetest.AwaitSameLeader(t, joined.(bench.Inspector), theirs, site.Names())
	livetest.AwaitRejection(t, once, old)
	for _, n := range site.Names() {
		if n == old {
			continue
		}
		if _, err := ask(n, bench.Op{Kind: bench.Write, Key: 9, Arg: 9}); err != nil {
			t.Errorf("a write through %s, after %s replaced %s as the master: %v", n, next, old, err)
		}
	}
	if !strings.Contains(dump(t, at(next)), "nines/test/") {
		t.Error("no key was written, so the cleanup check would prove nothing")
	}
	if err := joined.Close(); err != nil {
		t.Error(err)
	}
	if after := dump(t, at(next)); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

// The master and the replicas behind Sentinels are found, and each is read by itself.
func TestReplicasBehindSentinels(t *testing.T) {
	t.Parallel()
	places := nodetest.New(t, "n1", "n2", "n3")
	theirs, err := startAt(t, places, redis.Config{DownAfter: never, AppendOnly: redis.Never})
	if err != nil {
		t.Fatal(err)
	}
	awaitLeader(t, theirs, "")
	site := nodetest.There(t, places, redis.SentinelPort)
	s := redis.NewThere(redis.Config{}, redis.Access{})
	if err := s.DetectSentinels(site.Places()); err != nil {
		t.Fatal(err)
	}
	joined, err := server.Join(s, 50*time.Millisecond)(host.World{Nodes: site.Names(), Site: site, Keys: "nines/test/"})
	if err != nil {
		t.Fatal(err)
	}
	defer joined.Close()
	running := joined.(*server.Running)
	if _, err := livetest.Definite(t, livetest.Once(t, running))("n2", bench.Op{Kind: bench.Write, Key: 1, Arg: 1}); err != nil {
		t.Fatal(err)
	}
	var names []string
	livetest.Await(t, "the Sentinels to connect to the replicas", func() error {
		if names = running.ListReplicas(t.Context()); len(names) != 3 {
			return fmt.Errorf("got %q, want 3 replicas", names)
		}
		return nil
	})
	nodetest.Replicas(t, running, names, 3, 1)

	replica := goredis.NewClient(&goredis.Options{Addr: names[2]})
	defer replica.Close()
	if err := errors.Join(replica.ConfigSet(t.Context(), "replica-read-only", "no").Err(), replica.FlushAll(t.Context()).Err()); err != nil {
		t.Fatal(err)
	}
	nodetest.Replicas(t, running, names[:2], 2, 1)
	nodetest.Replicas(t, running, names[2:], 1, 0)
}

// After any number of failed dials, the first request to a recovered server succeeds. go-redis alone
// would keep failing for a while.
func TestReconnectsAfterFailedDials(t *testing.T) {
	t.Parallel()
	path := testenv.Program(t, "redis-server")
	at := nodetest.Free(t)
	_, port, _ := net.SplitHostPort(at)
	s := redis.NewThere(redis.Config{}, redis.Access{})
	defer s.Close()
	n1 := host.Place{Name: "n1", Client: at}
	for range 300 { // fail more dials than the pool has connections
		if _, err := s.Status(t.Context(), n1); !errors.Is(err, bench.ErrRejected) {
			t.Fatalf("a request to a server that is down: got %v, want a rejection", err)
		}
	}
	nodetest.Serve(t, at, path, "--port", port, "--bind", "127.0.0.1", "--save", "")
	// A busy machine may delay the response, but a timeout also shows that the request was sent.
	if _, err := s.Status(t.Context(), n1); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the first request after the server started: got %v, want a response", err)
	}
}

// A Redis that requires a password and certificates accepts them, and the error says which is missing.
func TestSecured(t *testing.T) {
	t.Parallel()
	path := testenv.Program(t, "redis-server")
	at := nodetest.Free(t)
	_, port, _ := net.SplitHostPort(at)
	c := nodetest.NewCertificates(t, "127.0.0.1", "nines")
	nodetest.Serve(t, at, path, "--port", "0", "--tls-port", port, "--bind", "127.0.0.1", "--requirepass", "secret", "--save", "",
		"--tls-ca-cert-file", c.CA, "--tls-cert-file", c.Cert, "--tls-key-file", c.Key)
	known := map[string]string{"REDISCLI_AUTH": "secret", "NINES_REDIS_CACERT": c.CA, "NINES_REDIS_CERT": c.Cert, "NINES_REDIS_KEY": c.Key}
	for without, want := range map[string]string{"": "", "REDISCLI_AUTH": "NOAUTH", "NINES_REDIS_CACERT": "unknown authority"} {
		a, err := redis.ParseAccess(func(name string) string {
			if name == without {
				return ""
			}
			return known[name]
		}, true)
		if err == nil {
			s := redis.NewThere(redis.Config{}, a)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			err = context.DeadlineExceeded
			for errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil { // a busy machine may exceed the client's timeout
				_, err = s.Status(ctx, host.Place{Name: "n1", Client: at})
			}
			cancel()
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		}
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret")) {
			t.Errorf("without %q: %v, want %q", without, err, want)
		}
	}
}
