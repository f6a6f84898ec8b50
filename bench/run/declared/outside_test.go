package declared_test

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/disk"
	"nines/adapters/protocol/paxos"
	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/twopc"
	"nines/adapters/protocol/twopcraft"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/run/declared"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/docs/example/mirror"
)

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction(runtime.FuncForPC(reflect.ValueOf(outliveTrial).Pointer()).Name()))
}

type history struct {
	bench.History
	mu   sync.Mutex
	txns []bench.TxnRecord
}

func (h *history) RecordTxn(r bench.TxnRecord) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.txns = append(h.txns, r)
	return nil
}

// run runs a short trial in virtual time. err is an error in its scenario.
func run(t *testing.T, all setup.Systems, name, fields string) (h *history, r trial.Result, err error) {
	t.Helper()
	h, cfg, err := configure(t, all, name, fields)
	if err != nil {
		return nil, r, err
	}
	bubble := virtualtime.Bubble{Timeout: virtualtime.DefaultTimeout, FullTimeout: true}
	r, err = bubble.Run(cfg)
	return h, r, err
}

func configure(t *testing.T, all setup.Systems, name, fields string) (h *history, cfg trial.Config, err error) {
	t.Helper()
	text := fmt.Sprintf("{systems: [%s], time: virtual, duration: 6s, load: {rate: 30}, probes: {rate: 5}, %s}", name, fields)
	s, err := scenario.Parse("test", []byte(text), all.Catalog())
	if err != nil {
		return nil, cfg, err
	}
	x, err := all.Specify(setup.List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	cfg, _, err = x.Config("")
	if err != nil {
		t.Fatal(err)
	}
	h = new(history)
	cfg.Recorder, cfg.Txns = h, h
	return h, cfg, nil
}

func runOutside(t *testing.T, s system.System, fields string) (*history, trial.Result, error) {
	t.Helper()
	s.Name = "mine"
	return run(t, setup.Systems{declared.Outside(s, nil)}, s.Name, fields)
}

func openOf(t *testing.T, s system.System) replica.Open {
	t.Helper()
	configured, err := s.With(nil)
	if err != nil {
		t.Fatal(err)
	}
	return configured.Open
}

// A caller's declaration needs only the fields that say how its system works.
func TestSameHistoryAsBuiltIn(t *testing.T) {
	const fields = "workload: {name: bank}, faults: [{at: 1s, for: 1s, fault: kill(n1)}, {at: 3s, for: 1s, fault: isolate(n2)}]"
	for name, s := range map[string]system.System{
		"2pc":           {Open: openOf(t, twopc.System()), Sharded: true},
		"2pc-raft":      {Open: openOf(t, twopcraft.System()), Sharded: true, Replicas: 3, Nodes: 9},
		"paxos-classic": {Open: openOf(t, paxos.ClassicSystem()), Leaderless: true},
		"raft":          {Open: openOf(t, raft.System())},
	} {
		t.Run(name, func(t *testing.T) {
			s.Deduplicates, s.EventLoop = true, true
			want, builtIn, err := run(t, protocols.All(), name, fields)
			if err != nil || len(want.txns) < 100 {
				t.Fatalf("%d requests, %v", len(want.txns), err)
			}
			got, outside, err := runOutside(t, s, fields)
			if err != nil || outside.Facts.Failure != "" {
				t.Fatal(err, outside.Facts.Failure)
			}
			if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(outside.Events, builtIn.Events) || !reflect.DeepEqual(outside.Faults, builtIn.Faults) {
				t.Errorf("the histories of %d and %d requests differ, or their events or faults", len(got.txns), len(want.txns))
			}
		})
	}
}

func TestBuiltInDeclarationsAreNotContradicted(t *testing.T) {
	for _, s := range protocols.Declarations() {
		_, r, err := runOutside(t, s, "workload: {name: bank}, faults: [{at: 1s, for: 2s, fault: stall(n1)}]")
		if err != nil || r.Facts.Failure != "" || r.Faults[0].NA != "" {
			t.Errorf("%s: %v %s %+v", s.Name, err, r.Facts.Failure, r.Faults)
		}
	}
}

func TestContradictedFieldIsNamed(t *testing.T) {
	led, sharded, groups := openOf(t, raft.System()), openOf(t, twopc.System()), openOf(t, twopcraft.System())
	for _, c := range []struct {
		want string
		s    system.System
	}{
		{"System.Sharded", system.System{Open: sharded}},
		{"System.Leaderless", system.System{Open: openOf(t, paxos.ClassicSystem())}},
		{"System.Leaderless is set", system.System{Open: led, Leaderless: true}},
		{"remove System.Sharded", system.System{Open: led, Sharded: true}},
		{"set System.Replicas", system.System{Open: groups, Sharded: true, Nodes: 9}},
		{"System.Replicas is 2", system.System{Open: groups, Sharded: true, Replicas: 2, Nodes: 6}},
		{"System.Replicas declares", system.System{Open: groups, Sharded: true, Replicas: 6, Nodes: 6}},
		{"System.EventLoop", system.System{Open: mirror.Open, Nodes: 2, EventLoop: true}},
		{"System.Quorum", system.System{Open: led, Quorum: system.Quorum{Serve: 4}}},
		{"System.Owner(", system.System{Open: sharded, Sharded: true, Owner: func(_ uint64, n int) int { return n }}},
		{"System.Owner gives", system.System{Open: sharded, Sharded: true, Owner: func(uint64, int) int { return 0 }}},
	} {
		c.s.Deduplicates = true
		_, r, err := runOutside(t, c.s, "workload: {name: bank}")
		if got := fmt.Sprint(err, r.Facts.Failure); !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// opaquePort hides the types of the messages, as an adapter does that sends bytes.
type opaquePort struct{ replica.Port }

type opaque struct{ payload any }

func (p opaquePort) Send(to string, payload any, size int) { p.Port.Send(to, opaque{payload}, size) }

func (p opaquePort) Handle(fn func(string, any)) {
	p.Port.Handle(func(from string, m any) { fn(from, m.(opaque).payload) })
}

// withOwnResources opens a node that uses neither the clock nor the disk of its Env.
func withOwnResources(env replica.Env) (_ replica.Replica, err error) {
	own, err := disk.New(disk.Config{})
	if err != nil {
		return nil, err
	}
	if env.Disk, err = own.Open(); err != nil {
		return nil, err
	}
	env.Link = opaquePort{env.Link}
	return mirror.Open(env)
}

func TestIneffectiveFaultIsNotApplicable(t *testing.T) {
	ignoring := system.System{Open: withOwnResources, Nodes: 2, Deduplicates: true}
	using := system.System{Open: openOf(t, raft.System()), Deduplicates: true}
	for fault, reason := range map[string]string{
		"skew(leader, 1s)":                          "Env.Clock",
		"drift(leader, -50%)":                       "Env.Clock",
		"stall(leader)":                             "Env.Disk",
		"io-error(leader)":                          "Env.Disk",
		"disk-full(leader)":                         "Env.Disk",
		"append-loss(follower)":                     "Appends",
		"transfer-leader(follower)":                 "transfer",
		"stall(leader) + skew(leader, 1s)":          "Env.",
		"stall(leader) + isolate(leader)":           "",
		"one-of(stall(n1), stall(n2))":              "Env.Disk",
		"one-of(stall(n1), stall(n2)), isolate(n1)": "",
		`stall(leader) + mark("drill")`:             "Env.Disk",
		"torn-write(all)":                           "Env.Disk",
	} {
		fields := fmt.Sprintf("workload: {keys: 10}, faults: [{at: 1s, for: 2s, fault: %q}]", fault)
		_, r, err := runOutside(t, ignoring, fields)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Faults[0].NA; !strings.Contains(got, reason) || reason == "" && got != "" {
			t.Errorf("%s: %+v, want the reason %q", fault, r.Faults[0], reason)
		}
		if _, r, err = runOutside(t, using, fields); err != nil || r.Faults[0].NA != "" {
			t.Errorf("%s on a system that it affects: %+v, %v", fault, r.Faults, err)
		}
	}
}

// leaderlessNode never names a leader, not even itself.
type leaderlessNode struct{ replica.Replica }

func (n leaderlessNode) Status() bench.Status {
	s := n.Replica.Status()
	s.Leader = ""
	return s
}

func TestLeaderFaultNeedsNoLeader(t *testing.T) {
	for _, builtIn := range []system.System{twopc.System(), paxos.ClassicSystem()} {
		open := openOf(t, builtIn)
		s := system.System{Sharded: builtIn.Sharded, Leaderless: builtIn.Leaderless, Deduplicates: true}
		s.Open = func(env replica.Env) (replica.Replica, error) {
			env.Events = func(bench.Event) {}
			r, err := open(env)
			return leaderlessNode{r}, err
		}
		_, r, err := runOutside(t, s, "workload: {name: bank}, faults: [{at: 1s, for: 2s, fault: crash(leader)}]")
		if err != nil || r.Facts.Failure != "" || len(r.Faults[0].Down) != 1 {
			t.Errorf("%s: %v %s %+v", builtIn.Name, err, r.Facts.Failure, r.Faults)
		}
	}
}
