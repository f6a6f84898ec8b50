//go:build unix

package maelstrom_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/internal/maelstrom"
	"nines/analysis"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/testbed/support/livetest"
	"nines/testbed/support/localtrial"
	"nines/testbed/support/nodetest"
	"nines/testbed/support/noise"
)

// testServer runs a testNode on each node.
type testServer struct {
	*maelstrom.Client
	mode string
}

func (s testServer) Processes(self int, all []host.Place, _ *host.World) []host.Process {
	binary, _ := os.Executable()
	p := host.Process{Argv: []string{binary, "test-node", s.mode}}
	s.Connect(all[self].Name, &p)
	return []host.Process{p}
}

func (s testServer) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	return bench.Status{Up: true}, s.Ping(ctx, at)
}

func start(mode string) func(host.World) (bench.Cluster, error) {
	s := testServer{new(maelstrom.Client), mode}
	return func(w host.World) (bench.Cluster, error) { return s.Start(w, true, server.Start(s)) }
}

type cluster interface {
	bench.Cluster
	bench.Inspector
	chaos.Linker
	chaos.Pauser
	chaos.Silencer
}

func startCluster(t *testing.T, mode string, w host.World) (cluster, error) {
	w.Nodes = []string{"n1", "n2", "n3"}
	w.Site = nodetest.New(t, w.Nodes...)
	c, err := start(mode)(w)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c.(cluster), nil
}

func do(t *testing.T, c cluster, node string, timeout time.Duration, op bench.Op) (bench.Reply, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	s, err := c.Dial(ctx, node, 1)
	if err != nil {
		t.Fatal(err)
	}
	return s.Do(ctx, &op)
}

// long is the timeout of a request that must get a response, and short of one that must not.
const long, short = livetest.Timeout, 500 * time.Millisecond

// specify returns the first trial of a scenario.
func specify(t *testing.T, text string) *setup.Spec {
	t.Helper()
	systems := protocols.All()
	s, err := scenario.Parse("of the test", []byte(text), systems.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	x, err := systems.Specify(setup.List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func TestTheCheckerFindsStaleReads(t *testing.T) {
	t.Parallel()
	const text = `
systems: [paxos-classic] # only for its guarantees: linearizable and leaderless
duration: 2s
warmup: 0s
load: {rate: 100, abandon: 1s}
workload: {name: register, cas: 50%}
probes: {rate: 20}
faults: [{at: 1s, for: 700ms, fault: isolate(leader)}]
`
	for mode, want := range map[string]analysis.Verdict{"correct": analysis.VerdictOK, "stale reads": analysis.VerdictIllegal} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			x := specify(t, text)
			s := localtrial.Run(t, x, x.Nodes, start(mode))
			noise.Only(t, &s, analysis.GateEnough, analysis.GateCorrect) // too short for a p99; the verdict is checked below
			if s.Verdict != want || s.Facts.Failure != "" || s.Facts.Cost.Messages == 0 {
				t.Errorf("verdict %s, failure %q, %d messages; want %s", s.Verdict, s.Facts.Failure, s.Facts.Cost.Messages, want)
			}
		})
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	c, err := startCluster(t, "stale reads", host.World{CASKeys: 2})
	if err != nil {
		t.Fatal(err)
	}
	expect := func(what, node string, timeout time.Duration, want bench.Outcome) {
		t.Helper()
		if _, err := do(t, c, node, timeout, bench.Op{Kind: bench.Write, Arg: 1}); bench.OutcomeOf(err) != want {
			t.Fatalf("a write to %s %s: %v, want %v", node, what, err, want)
		}
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []uint64{bench.IdleValue, 1 << 63} { // the first swap creates the key
		if r, err := do(t, c, "n1", long, bench.Op{Kind: bench.CAS, Key: 1, Arg: 1 << 63}); err != nil || r.Value != want {
			t.Errorf("a cas found %d (%v), want %d", r.Value, err, want)
		}
	}
	livetest.Await(t, "the primary to count as the leader", func() error {
		if leader := bench.Leads(c, c.Nodes()); leader != 1 {
			return fmt.Errorf("the leader has index %d, want 1", leader)
		}
		return nil
	})

	heal, err := c.HurtLink("n1", "n2", chaos.LinkFault{Cut: true})
	must(err)
	expect("that cannot forward", "n1", short, bench.Unknown)
	expect("that can forward", "n3", long, bench.OK)
	// In this mode n1 serves reads itself, so a response proves that it has forwarded the write.
	_, err = do(t, c, "n1", long, bench.Op{Kind: bench.Read})
	must(err)
	if harm := heal(); harm.Dropped != 1 {
		t.Errorf("%d messages were dropped, want the forwarded one", harm.Dropped)
	}

	must(c.Pause("n1"))
	expect("while it is paused", "n1", short, bench.Unknown)
	if c.Status("n1").Up {
		t.Error("a paused node is up")
	}
	must(c.Resume("n1"))
	expect("after a pause", "n1", long, bench.OK)

	reconnect, err := c.Silence("n1")
	must(errors.Join(err, c.Crash("n1")))
	expect("while its machine is down", "n1", short, bench.Unknown)
	reconnect()
	expect("after a crash", "n1", long, bench.Rejected)
	must(c.Restart(t.Context(), "n1"))
	expect("after a restart", "n1", long, bench.OK)
}

func TestATransactionalNodeGetsOnlyTransactions(t *testing.T) {
	t.Parallel()
	c, err := startCluster(t, "txn", host.World{Txns: true})
	if err != nil {
		t.Fatal(err)
	}
	const probe = 1 << 62 // as a float64, this key is indistinguishable from the next one
	for _, op := range []bench.Op{{Key: probe, Arg: probe + 1}, {Key: probe, Arg: probe + 2}, {Key: probe + 1, Arg: probe + 3}} {
		op.Kind = bench.Write
		if _, err := do(t, c, "n1", long, op); err != nil {
			t.Fatal(err)
		}
	}
	if r, err := do(t, c, "n3", long, bench.Op{Kind: bench.Read, Key: probe}); err != nil || r.Value != probe+2 {
		t.Errorf("read %d (%v), want the last write", r.Value, err)
	}
	r, err := do(t, c, "n3", long, bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{
		{Kind: bench.List, Key: 1}, {Kind: bench.Append, Key: 1, Arg: probe + 4}, {Kind: bench.List, Key: 1},
	}}})
	if err != nil || r.Txn.Found[0].List != nil || !slices.Equal(r.Txn.Found[2].List, []uint64{probe + 4}) {
		t.Errorf("got %+v, %v", r.Txn, err)
	}
}

func TestANodeThatDoesNotSpeakTheProtocol(t *testing.T) {
	t.Parallel()
	for mode, want := range map[string]string{"garbage": "`debug: got a request`", "txn": "maelstrom-txn"} {
		if _, err := startCluster(t, mode, host.World{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", mode, err, want)
		}
	}
}
