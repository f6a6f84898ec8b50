package sharded

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const prefix = "nines/X/"

// A fakeCluster records which node was sent which key.
type fakeCluster struct {
	mu       sync.Mutex
	failing  map[string]bool
	hanging  map[string]bool
	got      map[string][]string // names of keys, by node
	cleaned  []string
	detected func(keys string) *shard.Map
}

// A fakeClient takes the text before a key as a part of the prefix, as the clients of etcd and Redis do.
type fakeClient struct {
	wire.Client
	*fakeCluster
	found *shard.Map
	start func(uint64) string
}

func (c *fakeClient) Attach(w *host.World) error {
	if c.detected != nil {
		c.found = c.detected(w.Keys)
	}
	return nil
}

func (c *fakeClient) ShardMap() *shard.Map   { return c.found }
func (*fakeClient) Supports(bench.Kind) bool { return true }
func (*fakeClient) Close() error             { return nil }

func (c *fakeClient) Clean(_ context.Context, at host.Place, keys string) ([]string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failing[at.Name] {
		return nil, errors.New("refused")
	}
	c.cleaned = append(c.cleaned, keys+" at "+at.Name)
	return nil, nil
}

func (c *fakeClient) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	return fakeSession{c, at.Name, keys}, nil
}

// A namingClient puts the text of a shard before each key itself.
type namingClient struct{ *fakeClient }

func (c namingClient) NameKeys(start func(uint64) string) { c.start = start }

type fakeSession struct {
	*fakeClient
	node, keys string
}

func (s fakeSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	keys := []uint64{op.Key}
	if op.Txn != nil {
		keys = append(keys, op.Txn.Micros[1].Key)
	}
	s.mu.Lock()
	for _, key := range keys {
		name := s.keys
		if s.start != nil {
			name = s.start(key) + name
		}
		s.got[s.node] = append(s.got[s.node], name)
	}
	failing, hanging := s.failing[s.node], s.hanging[s.node]
	s.mu.Unlock()
	if hanging {
		<-ctx.Done()
	}
	if failing || hanging {
		return bench.Reply{}, errors.New("no")
	}
	return bench.Reply{}, nil
}

// attach returns the client of shard a on n1 to n3, shard b on n4 and n5, and n6 in no shard.
func attach(t *testing.T, f *fakeCluster, naming bool, routers ...string) *Client {
	t.Helper()
	f.got = make(map[string][]string)
	layout := Layout{Shards: []Shard{
		{results.Shard{Name: "a", Nodes: []string{"n1", "n2", "n3"}}, "{a}"},
		{results.Shard{Name: "b", Nodes: []string{"n4", "n5"}}, "{b}"},
	}}
	if routers != nil {
		layout.IsRouter = func(node string) bool { return routers[0] == "all" || slices.Contains(routers, node) }
	}
	c, err := New(layout, func() (wire.Client, error) {
		if naming {
			return namingClient{&fakeClient{fakeCluster: f}}, nil
		}
		return &fakeClient{fakeCluster: f}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var places site
	for i := range 6 {
		places = append(places, host.Place{Name: fmt.Sprint("n", i+1)})
	}
	if err := c.Attach(&host.World{Site: places, Keys: prefix}); err != nil {
		t.Fatal(err)
	}
	return c
}

func keyOf(shard int) (key uint64) {
	for Owner(key, 2) != shard {
		key++
	}
	return key
}

// send sends an operation through a new session with n1.
func send(ctx context.Context, c *Client, op bench.Op) error {
	s, err := c.Dial(ctx, host.Place{Name: "n1"}, prefix, 1)
	if err != nil {
		return err
	}
	_, err = s.Do(ctx, &op)
	return errors.Join(err, s.Close())
}

// failures sends reads to shard a one after another, and counts those that fail.
func failures(t *testing.T, c *Client, reads int) (failed int) {
	for range reads {
		if send(t.Context(), c, bench.Op{Kind: bench.Read, Key: keyOf(0)}) != nil {
			failed++
		}
	}
	return failed
}

// seen lists the prefixes that each node was sent.
func (f *fakeCluster) seen() string {
	var parts []string
	for _, node := range slices.Sorted(maps.Keys(f.got)) {
		starts := slices.Compact(slices.Sorted(slices.Values(f.got[node])))
		parts = append(parts, node+strings.ReplaceAll(strings.Join(starts, ""), prefix, ""))
	}
	return strings.Join(parts, " ")
}

func TestWhereRequestsGo(t *testing.T) {
	for _, c := range []struct {
		routers []string
		want    string
		routed  bool
	}{
		{nil, "n1{a} n2{a} n3{a} n4{b} n5{b}", true},
		{[]string{"n5", "n6"}, "n5{a}{b} n6{a}{b}", true},
		{[]string{"all"}, "n1{a}{b}", false},
	} {
		for _, naming := range []bool{false, true} {
			f := new(fakeCluster)
			client := attach(t, f, naming, c.routers...)
			for key := range uint64(50) {
				if err := send(t.Context(), client, bench.Op{Kind: bench.Write, Key: key}); err != nil {
					t.Fatal(err)
				}
			}
			if got, m := f.seen(), client.ShardMap(); got != c.want || m.Routed != c.routed || m != client.ShardMap() {
				t.Errorf("routers %v: %s, routed: %v; want %s, %v, and one map", c.routers, got, m.Routed, c.want, c.routed)
			}
		}
	}
}

func TestTransactionsNeedRoutersAndAClientThatNamesEachKey(t *testing.T) {
	txn := bench.Op{Kind: bench.Transact, Key: keyOf(0), Txn: &bench.Txn{Micros: []bench.Micro{{Key: keyOf(0)}, {Key: keyOf(1)}}}}
	f := new(fakeCluster)
	c := attach(t, f, true, "n6")
	if err := send(t.Context(), c, txn); err != nil || f.seen() != "n6{a}{b}" || !c.Supports(bench.Transact) || c.Supports(bench.Scan) {
		t.Errorf("through a router: %v, sent %s; want each key named by its shard, and no scans", err, f.seen())
	}
	for _, c := range []*Client{attach(t, f, true), attach(t, f, false, "n6")} {
		if err := send(t.Context(), c, txn); !errors.Is(err, bench.ErrRejected) || c.Supports(bench.Transact) || f.seen() != "" {
			t.Errorf("%v, sent %q; want a refusal", err, f.seen())
		}
	}
}

func TestNodesThatDoNotServeAreAvoided(t *testing.T) {
	f := &fakeCluster{failing: map[string]bool{"n1": true, "n2": true}}
	c := attach(t, f, false)
	c.Observe("n1", bench.Status{})
	if failed := failures(t, c, 30); failed != 1 {
		t.Errorf("%d failures, want none at the node that is down, and one at the node that refuses", failed)
	}
	f.failing["n3"] = true
	failures(t, c, 30)
	f.failing["n2"] = false
	if failed := failures(t, c, 30); failed > 3 {
		t.Errorf("%d failures after n2 took over, want at most 2 before it is found and 1 after", failed)
	}
	clear(f.failing)
	clear(f.got)
	c.Observe("n1", bench.Status{Up: true, Leader: "n2"})
	c.Observe("n3", bench.Status{Up: true, Leader: "n2"})
	if failures(t, c, 30); f.seen() != "n1{a} n2{a} n3{a}" {
		t.Errorf("after all nodes are back, requests go to %s", f.seen())
	}
}

func TestANodeThatHangsDelaysOneRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeCluster{hanging: map[string]bool{"n1": true}}
		c := attach(t, f, false)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		probe := func(count int) {
			for range count {
				go send(ctx, c, bench.Op{Key: keyOf(0)})
				synctest.Sleep(5 * time.Millisecond)
			}
		}
		if probe(30); len(f.got["n1"]) != 1 {
			t.Errorf("%d requests hang, want 1", len(f.got["n1"]))
		}
		f.failing = map[string]bool{"n3": true}
		probe(30)
		f.failing = nil // n3 replaces n2, which had been the only node to serve
		f.hanging["n2"] = true
		clear(f.got)
		if probe(30); len(f.got["n3"]) < 15 {
			t.Errorf("the successor got %d of 30 requests, want those after the first %v", len(f.got["n3"]), maxSilence)
		}
	})
}

func TestEachShardIsCleanedOnceThroughItsOwnNodes(t *testing.T) {
	f := &fakeCluster{failing: map[string]bool{"n4": true}}
	c := attach(t, f, false)
	if _, err := c.Clean(t.Context(), host.Place{Name: "n1"}, prefix); err == nil {
		t.Error("no error, although shard b keeps its keys")
	}
	_, err := c.Clean(t.Context(), host.Place{Name: "n2"}, prefix)
	if want := []string{"{a}nines/X/ at n1", "{b}nines/X/ at n5"}; err != nil || !slices.Equal(f.cleaned, want) {
		t.Errorf("cleaned %q (%v), want %q", f.cleaned, err, want)
	}
}

func TestAClusterThatContradictsTheFileIsAPartialView(t *testing.T) {
	messages := golden.Open(t)
	actual := []results.Shard{{Name: "s1", Nodes: []string{"n4", "n5"}}, {Name: "s2", Nodes: []string{"n1", "n2", "n3"}}}
	byTag := func(a, b int, shards ...results.Shard) func(string) *shard.Map {
		return func(keys string) *shard.Map {
			owner := map[string]int{"{a}" + prefix: a, "{b}" + prefix: b}[keys]
			return &shard.Map{Shards: shards, Owner: func(uint64) int { return owner }}
		}
	}
	for name, detected := range map[string]func(string) *shard.Map{
		"right":          byTag(1, 0, actual...),
		"other nodes":    byTag(0, 1, actual...),
		"the same shard": byTag(1, 1, actual...),
		"more shards":    byTag(1, 0, actual[0], actual[1], results.Shard{Name: "s3"}),
		"scattered keys": func(string) *shard.Map {
			return &shard.Map{Shards: actual, Owner: func(key uint64) int { return int(key % 2) }}
		},
		"unknown shards": func(string) *shard.Map { return &shard.Map{PartialView: "the client's reason"} },
	} {
		c := attach(t, &fakeCluster{detected: detected}, false, "all")
		m := c.ShardMap()
		if (m.PartialView == "") != (name == "right") || len(m.Shards) != 2 || m.Shards[0].Name != "a" {
			t.Errorf("%s: %+v", name, m)
		}
		messages.Check(t, name, m.PartialView)
		for _, g := range c.serving {
			g.client.(*fakeClient).found = nil
		}
		if later := c.ShardMap(); later.PartialView != m.PartialView {
			t.Errorf("%s: a later map has the partial view %q", name, later.PartialView)
		}
	}
}
