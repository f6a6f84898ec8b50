//go:build unix

package redis_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// A fakeCluster is three nodes: a primary, its replica, and the primary of a second shard.
type fakeCluster struct {
	addresses []string

	mu       sync.Mutex
	roles    []string                              // "PRIMARY 0 0 EPOCH connected SLOTS" for each node
	reply    func(node int, command string) string // returns "" for the usual reply
	received []string                              // "NODE COMMAND" for each SET, ASKING and WAIT
}

// These replies stand for what a node does instead of replying.
const hangUp, hang = "hang up", "hang"

func newFakeCluster(t *testing.T, config *tls.Config, reply func(node int, command string) string) *fakeCluster {
	f := &fakeCluster{reply: reply, roles: []string{"- 0 0 1 connected 0-8191", "0 0 0 1 connected", "- 0 0 2 connected 8192-16383"}}
	var listeners []net.Listener
	for range f.roles {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		f.addresses = append(f.addresses, l.Addr().String())
		if config != nil {
			l = tls.NewListener(l, config)
		}
		listeners = append(listeners, l)
	}
	for node, l := range listeners {
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				go f.serve(node, conn)
			}
		}()
	}
	return f
}

func (f *fakeCluster) serve(node int, conn net.Conn) {
	defer conn.Close()
	for in := bufio.NewReader(conn); ; {
		var words []string
		var count, size int
		if _, err := fmt.Fscanf(in, "*%d\n", &count); err != nil {
			return
		}
		for range count {
			_, _ = fmt.Fscanf(in, "$%d\n", &size) // the next read fails too
			word := make([]byte, size+2)
			if _, err := io.ReadFull(in, word); err != nil {
				return
			}
			words = append(words, string(word[:size]))
		}
		switch reply := f.answer(node, words[0]); reply {
		case hang:
			_, _ = io.Copy(io.Discard, in)
		case hangUp:
			return
		default:
			fmt.Fprint(conn, reply, "\r\n")
		}
	}
}

func (f *fakeCluster) answer(node int, command string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if command == "set" || command == "asking" || command == "wait" {
		f.received = append(f.received, fmt.Sprint(node, " ", command))
	}
	if reply := f.reply(node, command); reply != "" {
		return strings.NewReplacer("@0", f.addresses[0], "@2", f.addresses[2]).Replace(reply)
	}
	switch command {
	case "hello":
		return "%1\r\n+mode\r\n+cluster"
	case "wait":
		return ":1"
	case "cluster":
		var text string
		for i, role := range f.roles {
			flags := "role"
			if i == node {
				flags = "myself"
			}
			text += fmt.Sprintf("%d %s@1 %s %s\n", i, f.addresses[i], flags, role)
		}
		return fmt.Sprintf("$%d\r\n%s", len(text), text)
	}
	return "+OK"
}

// attach returns a client that was given one address. Nothing polls its status.
func attach(t *testing.T, address string, wait int, access redis.Access) *redis.There {
	t.Helper()
	site, err := endpoints.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	s := redis.NewThere(redis.Config{Wait: wait}, access)
	t.Cleanup(func() { _ = s.Close() })
	livetest.Await(t, "the shards", func() error {
		if err := s.Attach(&host.World{Site: site, Keys: "test/"}); err != nil || s.ShardMap() != nil {
			return err
		}
		return errors.New("there is no map")
	})
	return s
}

// writeTo writes a key of a shard.
func writeTo(ctx context.Context, s *redis.There, shard int) error {
	op := bench.Op{Kind: bench.Write, Arg: 1}
	for s.ShardMap().Owner(op.Key) != shard {
		op.Key++
	}
	session, err := s.Dial(ctx, host.Place{}, "test/", 1)
	if err == nil {
		_, err = session.Do(ctx, &op)
	}
	return err
}

func TestClusterResendsOnlyAfterRedirections(t *testing.T) {
	const ask, moved = "-ASK 1 @2", "-MOVED 1 @2"
	for name, c := range map[string]struct {
		replies map[string]string // by node and command
		wait    int
		sent    string
		outcome bench.Outcome
	}{
		"moved":             {map[string]string{"0 set": moved}, 0, "0 set, 2 set", bench.OK},
		"ask":               {map[string]string{"0 set": ask}, 0, "0 set, 2 asking, 2 set", bench.OK},
		"ask and wait":      {map[string]string{"0 set": ask}, 1, "0 set, 0 wait, 2 asking, 2 set, 2 wait", bench.OK},
		"no replica":        {map[string]string{"0 wait": ":0"}, 1, "0 set, 0 wait", bench.Unknown},
		"a redirected wait": {map[string]string{"0 wait": moved}, 1, "0 set, 0 wait", bench.Unknown},
		"a lost reply":      {map[string]string{"0 set": hangUp}, 0, "0 set", bench.Unknown},
		"lost after moved":  {map[string]string{"0 set": moved, "2 set": hangUp}, 0, "0 set, 2 set", bench.Unknown},
		"lost after ask":    {map[string]string{"0 set": ask, "2 set": hangUp}, 0, "0 set, 2 asking, 2 set", bench.Unknown},
		"lost asking":       {map[string]string{"0 set": ask, "2 asking": hangUp}, 0, "0 set, 2 asking", bench.Unknown},
		"cluster down":      {map[string]string{"0 set": "-CLUSTERDOWN down"}, 0, "0 set", bench.Rejected},
		"a loop":            {map[string]string{"0 set": moved, "2 set": "-MOVED 1 @0"}, 0, "0 set, 2 set, 0 set, 2 set", bench.Rejected},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeCluster(t, nil, func(node int, command string) string { return c.replies[fmt.Sprint(node, " ", command)] })
			err := writeTo(t.Context(), attach(t, f.addresses[0], c.wait, redis.Access{}), 0)
			f.mu.Lock()
			defer f.mu.Unlock()
			if sent := strings.Join(f.received, ", "); sent != c.sent || bench.OutcomeOf(err) != c.outcome {
				t.Errorf("sent %s with the result %v, want %s and %v", sent, err, c.sent, c.outcome)
			}
		})
	}
}

// The only node that the client was given hangs. Nothing but the hanging requests tells it to look for a successor.
func TestClusterWithAPausedPrimary(t *testing.T) {
	paused := false
	f := newFakeCluster(t, nil, func(node int, _ string) string {
		if paused && node == 0 {
			return hang
		}
		return ""
	})
	s := attach(t, f.addresses[0], 0, redis.Access{})
	f.mu.Lock()
	paused = true
	f.mu.Unlock()
	ctx, cancel := context.WithCancel(reconnect.WithoutWaiting(t.Context()))
	var writers sync.WaitGroup
	defer writers.Wait()
	defer cancel()
	results := make(chan error, s.MaxInFlight())
	for range cap(results) {
		writers.Go(func() { results <- writeTo(ctx, s, 0) })
	}
	if err := <-results; !errors.Is(err, reconnect.ErrBusy) {
		t.Fatalf("got %v, want all connections to the paused node to be in use", err)
	}
	if err := writeTo(ctx, s, 1); err != nil {
		t.Errorf("a write to the other shard: %v", err)
	}
	f.mu.Lock()
	f.roles[0] = "- 0 0 1 disconnected"
	f.roles[1] = "- 0 0 3 connected 0-8191"
	f.mu.Unlock()
	livetest.Await(t, "a write to the successor", func() error { return writeTo(ctx, s, 0) })
}

func TestClusterThatHidesItsNodes(t *testing.T) {
	denials := 0
	f := newFakeCluster(t, nil, func(_ int, command string) string {
		if command != "cluster" {
			return ""
		}
		denials++
		return "-NOPERM this user has no permissions to run the 'cluster|nodes' command"
	})
	s := attach(t, f.addresses[0], 0, redis.Access{})
	status, err := s.Status(t.Context(), host.Place{Name: "n1", Client: f.addresses[0]})
	if m := s.ShardMap(); err != nil || !status.Up || len(m.Shards) != 0 || !strings.Contains(m.PartialView, "CLUSTER NODES") {
		t.Errorf("got the status %+v, %v, and the map %+v", status, err, m)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if denials != 1 {
		t.Errorf("the denied command was sent %d times", denials)
	}
}

func TestHiddenNodesOfOneShard(t *testing.T) {
	t.Parallel()
	const slots, missing, moved = 16384, "_", "-MOVED 1 @2"
	for name, c := range map[string]struct {
		most, last string
		partial    bool
	}{
		"the primary":        {missing, missing, false},
		"a replica":          {moved, moved, false},
		"one slot elsewhere": {missing, moved, true},
	} {
		reads := 0
		began := time.Now()
		f := newFakeCluster(t, nil, func(_ int, command string) string {
			if command != "get" {
				return map[string]string{"cluster": "-NOPERM"}[command]
			}
			if reads++; reads == slots {
				return c.last
			}
			return c.most
		})
		if m := attach(t, f.addresses[0], 0, redis.Access{}).ShardMap(); (m.PartialView != "") != c.partial {
			t.Errorf("%s: the partial view is %q", name, m.PartialView)
		}
		if took := time.Since(began); took < time.Second {
			t.Errorf("%s: the reads came in a burst of %v", name, took)
		}
	}
}

func TestClusterMembers(t *testing.T) {
	certificates := nodetest.NewCertificates(t, "127.0.0.1", "cache")
	pair, err := tls.LoadX509KeyPair(certificates.Cert, certificates.Key)
	if err != nil {
		t.Fatal(err)
	}
	f := newFakeCluster(t, &tls.Config{Certificates: []tls.Certificate{pair}}, func(int, string) string { return "" })
	access, err := redis.ParseAccess(func(name string) string { return map[string]string{"NINES_REDIS_CACERT": certificates.CA}[name] }, true)
	if err != nil {
		t.Fatal(err)
	}
	s := attach(t, f.addresses[2], 0, access)
	if err := writeTo(t.Context(), s, 0); err != nil {
		t.Errorf("a write to a node that was discovered: %v", err)
	}
	seed := host.Place{Name: "n2", Client: f.addresses[2], ConnString: "rediss://app@" + f.addresses[2]}
	members, err := s.Members(t.Context(), []host.Place{seed})
	var names []string
	for _, m := range members {
		names = append(names, m.Name)
		if m.ConnString != "rediss://app@"+m.Client {
			t.Errorf("%s has the URL %s", m.Client, m.ConnString)
		}
	}
	if err != nil || !slices.Equal(names, []string{"n1", "n3", "n2"}) {
		t.Errorf("got %v, %v", members, err)
	}
}
