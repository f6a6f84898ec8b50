package registry_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// Every system starts with its defaults, serves requests, declares the same faults as its cluster
// supports, and stops.
func TestEverySystemStarts(t *testing.T) {
	for _, s := range registry.Systems() {
		t.Run(s.Name, func(t *testing.T) {
			if s.Name == "" || s.About == "" || strings.Contains(s.About, "\n") {
				t.Errorf("a row without a name or a line about it: %+v", s)
			}
			if err := s.Check(nil, 3); err != nil {
				t.Fatalf("its defaults: %v", err)
			}
			p, err := s.Prepare(s.Effective(nil))
			if err != nil {
				t.Fatal(err)
			}
			if p.Guarantees.Reads == "" || p.Guarantees.Durability == "" {
				t.Errorf("it declares %+v", p.Guarantees)
			}
			synctest.Test(t, func(t *testing.T) { starts(t, s, p) })
			synctest.Test(t, func(t *testing.T) { supportsAllWithAModel(t, s, p) })
		})
	}
}

func configOf(s registry.System) inproc.Config {
	return inproc.Config{
		Nodes: setup.NodeNames(cmp.Or(s.Nodes, 3)), Timing: replica.Timing{Heartbeat: 50 * time.Millisecond, Election: 500 * time.Millisecond},
	}
}

func supportsAllWithAModel(t *testing.T, s registry.System, p registry.Prepared) {
	cfg := configOf(s)
	cfg.Queued, cfg.CPUCosts.PerMessage = p.Queues, time.Microsecond
	c, err := p.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if got := chaos.CapsOf(c); got != s.Caps {
		t.Errorf("its cluster supports %v, and the table says %v", got, s.Caps)
	}
	if err := c.Close(); err != nil {
		t.Errorf("close: %v", err)
	}
}

func starts(t *testing.T, s registry.System, p registry.Prepared) {
	cfg := configOf(s)
	nodes := cfg.Nodes
	c, err := p.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		for range 2 { // Close is idempotent
			if err := c.Close(); err != nil {
				t.Errorf("close: %v", err)
			}
		}
	}()
	if got := c.Nodes(); !slices.Equal(got, nodes) {
		t.Errorf("it has the nodes %v, want %v", got, nodes)
	}
	if got, want := chaos.CapsOf(c), s.Caps&^(chaos.CanPause|chaos.CanThrottle); got != want {
		t.Errorf("on goroutines with free CPU time, its cluster supports %v, want %v", got, want)
	}
	if pt, ok := c.(chaos.Pointer); ok && !slices.Equal(pt.Points(), s.Points) {
		t.Errorf("its cluster has the protocol points %v, and the table says %v", pt.Points(), s.Points)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for i, n := range nodes {
		cl, err := c.Dial(ctx, n, uint64(i+1))
		if err != nil {
			t.Fatal(err)
		}
		id := uint64(i + 10)
		if _, err := cl.Do(ctx, &bench.Op{Kind: bench.Write, Key: 1, Arg: id, Size: 8}); err != nil {
			t.Fatalf("write on %s: %v", n, err)
		}
		if r, err := cl.Do(ctx, &bench.Op{Kind: bench.Read, Key: 1}); err != nil || r.Value != id {
			t.Errorf("read on %s: %d, %v; want %d", n, r.Value, err, id)
		}
		if p.Guarantees.Txns != "" {
			transacts(ctx, t, cl, n, uint64(i+100))
		}
	}
	if p.Guarantees.Partitioned {
		owners := make(map[int]bool)
		for key := range uint64(100) {
			owners[p.Owner(key, len(nodes))] = true
		}
		if len(owners) != len(nodes) || p.Guarantees.Replicated {
			t.Errorf("the owners of a hundred keys are %v", owners)
		}
	}
}

// transacts runs a multi-key transaction on a node.
func transacts(ctx context.Context, t *testing.T, cl bench.Client, node string, id uint64) {
	t.Helper()
	txn := &bench.Txn{}
	for key := range uint64(4) {
		txn.Micros = append(txn.Micros, bench.Micro{Kind: bench.Append, Key: 1000*id + key, Arg: id}, bench.Micro{Kind: bench.List, Key: 1000*id + key})
	}
	r, err := cl.Do(ctx, &bench.Op{Kind: bench.Transact, Key: txn.Micros[0].Key, Arg: id, Size: bench.MinValueSize, Txn: txn})
	if err != nil {
		t.Fatalf("transaction on %s: %v", node, err)
	}
	for pos, f := range r.Txn.Found {
		if pos%2 == 1 && !slices.Equal(f.List, []uint64{id}) {
			t.Errorf("transaction on %s: micro-operation %d found %v", node, pos, f)
		}
	}
}

func TestLookup(t *testing.T) {
	if s, err := registry.Lookup("single"); err != nil || s.Name != "single" {
		t.Errorf("%v, %v", s.Name, err)
	}
	_, err := registry.Lookup("etcdraf")
	golden.Open(t).Error(t, "etcdraf", err)
}

func TestSettings(t *testing.T) {
	messages := golden.Open(t)
	for _, tc := range []struct {
		system, name, value string
		valid               bool
	}{
		{"etcdraft", "reads", "lease", true},
		{"etcdraft", "reads", "local", true},
		{"etcdraft", "reads", "fast", false},
		{"etcdraft", "prevote", "OFF", true},
		{"etcdraft", "prevote", "maybe", false},
		{"etcdraft", "checkquorum", "no", true},
		{"etcdraft", "prevot", "no", false},
		{"hashiraft", "reads", "local", true},
		{"hashiraft", "reads", "lease", false},
		{"hashiraft", "prevote", "", false},
		{"hashiraft", "leader-lease", "1s", true},
		{"hashiraft", "leader-lease", "0s", false},
		{"etcdraft", "async", "maybe", false},
		{"single", "reads", "local", false},
		{"paxos", "reads", "lease", true},
		{"paxos-classic", "reads", "lease", false},
		{"paxos", "quorums", "3/1", true},
		{"paxos", "quorums", " 2 / 2 ", true},
		{"paxos", "quorums", "1/2", false},
		{"paxos", "quorums", "4/2", false},
		{"paxos", "quorums", "3", false},
		{"paxos", "quorums", "0/3", false},
		{"raft", "reads", "lease", false},
		{"raft", "prevote", "on", true},
		{"raft", "checkquorum", "1", false},
		{"raft", "election", "150ms..300ms", true},
		{"raft", "election", "150ms .. 150ms", true},
		{"raft", "election", "150ms", false},
		{"raft", "election", "150..300", false},
		{"raft", "election", "300ms..150ms", false},
		{"omnipaxos", "reads", "local", true},
		{"omnipaxos", "reads", "lease", false},
		{"2pc", "presume", "abort", true},
		{"2pc", "presume", "commit", false},
		{"2pc-raft", "parallel", "on", true},
		{"2pc-raft", "replicas", "0", false},
		{"2pc-raft", "replicas", "2", false},
		{"paxoscommit", "f", "0", true},
		{"paxoscommit", "f", "2", false},
		{"paxoscommit", "f", "-1", false},
		{"null", "service", "exponential(1ms)", true},
		{"null", "service", "slow", false},
		{"null", "servers", "1", true},
		{"null", "servers", "one", false},
		{"null", "servers", "1001", false},
		{"null", "stalls", "5s+80ms, 7s + 80ms @ n2", true},
		{"null", "stalls", "5s+80ms@n7", true}, // node n7 exists in a cluster of seven or more nodes
		{"null", "stalls", "5s", false},
		{"null", "stalls", "5s+80", false},
		{"null", "stalls", "5s+80ms@", false},
		{"null", "stalls", "5s+0s", false},
		{"null", "stalls", "5s+1s@leader", false},
		{"null", "rejected", "0.5", true},
		{"null", "rejected", "50%", false},
		{"null", "unknown", "NaN", false},
		{"null", "unknown", "-0.1", false},
	} {
		s, err := registry.Lookup(tc.system)
		if err != nil {
			t.Fatal(err)
		}
		err = s.Check(map[string]string{tc.name: tc.value}, 3)
		name := fmt.Sprintf("%s with %s: %q", tc.system, tc.name, tc.value)
		if !tc.valid {
			messages.Error(t, name, err)
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// An existing cluster accepts only client settings, and needs one endpoint per node.
func TestExistingClusterSettings(t *testing.T) {
	messages := golden.Open(t)
	for _, s := range registry.Servers() {
		if s.Asked == nil { // nines must start it
			continue
		}
		for name, value := range map[string]string{"": "", "reads": "", "ttl": "40s", "down-after": "5s", "heartbeat": "50ms", "route": "hosts"} {
			set := map[string]string{"endpoints": "127.0.0.1:1,127.0.0.1:2"}
			if !slices.ContainsFunc(s.Settings, func(o registry.Setting) bool { return o.Name == name }) && name != "" {
				continue
			}
			if name != "" {
				set[name] = cmp.Or(value, s.Effective(nil)[name])
			}
			if err := s.Check(set, 2); value != "" {
				messages.Error(t, s.Name+" with "+name, err)
			} else if err != nil {
				t.Errorf("%s with %v: %v", s.Name, set, err)
			}
		}
		messages.Error(t, s.Name+" with too few endpoints", s.Check(map[string]string{"endpoints": "127.0.0.1:1,127.0.0.1:2"}, 3))
	}
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// One error reports both invalid settings.
func TestAllErrorsAtOnce(t *testing.T) {
	s, err := registry.Lookup("etcdraft")
	if err != nil {
		t.Fatal(err)
	}
	got := text(s.Check(map[string]string{"prevote": "1", "checkquorum": "2"}, 3))
	if !strings.Contains(got, "prevote") || !strings.Contains(got, "checkquorum") {
		t.Errorf("%q does not name both", got)
	}
}

// The declared read guarantee determines whether a history must be linearizable.
func TestDeclaredReads(t *testing.T) {
	for _, tc := range []struct {
		system, reads string
		linearizable  bool
	}{
		{"etcdraft", "linearizable", true},
		{"etcdraft", "lease", false}, // lease reads may be stale; see etcdraft.ReadLease
		{"etcdraft", "local", false},
		{"hashiraft", "linearizable", true},
		{"hashiraft", "local", false},
		{"raft", "linearizable", true},
		{"raft", "local", false},
	} {
		s, err := registry.Lookup(tc.system)
		if err != nil {
			t.Fatal(err)
		}
		p, err := s.Prepare(s.Effective(map[string]string{"reads": tc.reads}))
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Guarantees.Linearizable(); got != tc.linearizable {
			t.Errorf("%s with reads: %s declares %q, linearizable %v, want %v", tc.system, tc.reads, p.Guarantees.Reads, got, tc.linearizable)
		}
	}
}

func TestEffective(t *testing.T) {
	s, err := registry.Lookup("etcdraft")
	if err != nil {
		t.Fatal(err)
	}
	given := map[string]string{"prevote": "false"}
	got := s.Effective(given)
	if got["prevote"] != "false" || got["reads"] != "linearizable" || got["checkquorum"] != "true" || len(got) != 4 {
		t.Errorf("%v", got)
	}
	if len(given) != 1 {
		t.Errorf("what was given has become %v", given)
	}
}

// A null system applies its settings and takes its node count from the host.
func TestNullWithSettings(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		s, err := registry.Lookup("null")
		if err != nil {
			t.Fatal(err)
		}
		p, err := s.Prepare(s.Effective(map[string]string{"service": "3ms", "stalls": "5s+80ms@n4", "rejected": "0"}))
		if err != nil {
			t.Fatal(err)
		}
		_, err = p.Start(inproc.Config{Nodes: []string{"n1", "n2", "n3"}})
		messages.Error(t, "a stall of a missing node", err)
		c, err := p.Start(inproc.Config{Nodes: []string{"n1", "n2", "n3", "n4"}})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		c.(interface{ Start(time.Time) }).Start(time.Now())
		took := func(node string) time.Duration {
			cl, err := c.Dial(t.Context(), node, 1)
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			if _, err := cl.Do(t.Context(), &bench.Op{Kind: bench.Read}); err != nil {
				t.Fatal(err)
			}
			return time.Since(began)
		}
		if d := took("n4"); d != 3*time.Millisecond {
			t.Errorf("an operation took %v, want 3ms", d)
		}
		time.Sleep(5 * time.Second)
		if d := took("n1"); d != 3*time.Millisecond {
			t.Errorf("an operation on a node that does not stall took %v, want 3ms", d)
		}
		if d := took("n4"); d < 70*time.Millisecond || d > 80*time.Millisecond {
			t.Errorf("an operation in the stall took %v, want what is left of 80ms", d)
		}
	})
}

func TestServersAreCopies(t *testing.T) {
	changed := registry.Servers()[0]
	changed.Settings[0].Default = "changed"
	changed.Asked[0] = "changed"
	changed.Program.Name = "changed"
	if s := registry.Servers()[0]; slices.Contains([]string{s.Settings[0].Default, s.Asked[0], s.Program.Name}, "changed") {
		t.Errorf("a caller has changed the registry: %+v", s)
	}
}
