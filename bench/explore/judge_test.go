package explore

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/plot/plottest"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/scenario"
	"nines/results"
	"nines/testbed/support/golden"
)

// kindsUnder runs one written schedule, and returns the kinds of its symptoms.
func kindsUnder(t *testing.T, system string, nodes int, faults ...Fault) (kinds []string, o Outcome) {
	t.Helper()
	s := spaceOf(t, system)
	p := s.Typical()
	p.Nodes, p.Duration, p.Faults = nodes, 40*time.Second, faults
	o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: s.Scenario(p)})
	if err != nil || o.NotRun != "" {
		t.Fatal(err, o.NotRun)
	}
	for _, y := range o.Symptoms {
		kinds = append(kinds, y.Kind)
	}
	return kinds, o
}

func TestLiveness(t *testing.T) {
	for _, c := range []struct {
		system, fault string
		nodes         int
		want          []string
		tested        bool
	}{
		// The leader's heartbeats arrive, but no response does.
		{"raft", "one-way(rest -> leader)", 3, []string{noProgress}, true},
		{"{system: raft, checkquorum: true}", "one-way(rest -> leader)", 3, nil, true},
		{"omnipaxos", "one-way(rest -> leader)", 3, nil, true},
		// Only a node with a stale log reaches a majority.
		{"raft", "constrained(follower, 500ms)", 5, []string{"allowed-" + noProgress}, true},
		{"omnipaxos", "constrained(follower, 500ms)", 5, nil, true},
		{"raft", "kill(leader)", 3, nil, true},
		// An annotation changes nothing, and each part affects only its own target.
		{"raft", `one-way(rest -> leader) + mark("drill")`, 3, []string{noProgress}, true},
		{"raft", "one-way(rest -> leader) + stall(follower)", 5, []string{noProgress}, true},
		// Without a healthy majority, or with a shard down, no progress is due.
		{"raft", "kill({n1, n2})", 3, nil, false},
		{"raft", "isolate(n1) + stall(n2)", 3, nil, false},
		{"raft", "loss(all, 100%)", 3, nil, false},
		{"2pc", "kill(n1)", 3, nil, false},
		// Nor is it without the declared quorum.
		{"{system: paxos, quorums: 4/2}]\nnodes: 5 #", "kill(with-leader(2))", 5, nil, false},
		{"{system: paxos, quorums: 4/2}]\nnodes: 5 #", "kill(leader)", 5, nil, true},
		// Stopping is the right response to a failed disk.
		{"raft", "io-error(leader)", 3, nil, true},
	} {
		got, o := kindsUnder(t, c.system, c.nodes, Fault{At: time.Second, For: 35 * time.Second, Parts: []string{c.fault}})
		if !slices.Equal(got, c.want) || (o.Coverage.Liveness == 1) != c.tested {
			t.Errorf("%s under %s: got %+v, and progress was checked %d times; want %v and %t", c.system, c.fault, o.Symptoms, o.Coverage.Liveness, c.want, c.tested)
		}
	}
}

// A breach counts although the trial is too short to be valid, and has no time before its fault.
func TestBreachInInvalidTrial(t *testing.T) {
	const text = `
systems: [paxos]
time: virtual
duration: 6s
load: {rate: 20}
probes: {rate: 20}
faults: [{at: 0s, for: 3s, fault: kill(leader)}]
thresholds: ["write_downtime < 1m", "write_downtime < 10ms", "latency_p50 < 1us", "success_ratio > 99.9%"]
`
	o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: text})
	if err != nil || o.NotRun != "" {
		t.Fatal(err, o.NotRun)
	}
	var kinds []string
	for _, s := range o.Symptoms {
		kinds = append(kinds, s.Kind)
	}
	if want := []string{"threshold-2", "threshold-3", "threshold-4"}; !slices.Equal(kinds, want) {
		t.Errorf("got %q, want %q (inconclusive: %q)", kinds, want, o.Inconclusive)
	}
}

func TestBreachInDisturbedTrialIsInconclusive(t *testing.T) {
	s := plottest.Quickstart()[0]
	s.Gates = append(slices.Clone(s.Gates), analysis.Gate{Name: analysis.GateQueues})
	var o Outcome
	o.judgeThresholds(s, []string{"latency_p50 < 1us"})
	if o.Symptoms != nil || o.Inconclusive == "" {
		t.Errorf("got %+v", o)
	}
}

func TestExitWithRestartPolicy(t *testing.T) {
	in := &analysis.Input{Events: []bench.Event{{Node: "n1", Kind: bench.EventFailed, WillRestart: true}}}
	if s, _ := exit(in); s.Class != Allowed {
		t.Errorf("with a restart: %+v", s)
	}
	in.Events = append(in.Events, bench.Event{Node: "n1", Kind: bench.EventFailed, Detail: "patroni exited: exit status 1"})
	if s, _ := exit(in); s.Class != Liveness {
		t.Errorf("after the last restart: %+v", s)
	}
}

func TestNoProgressOnSaturatedMachine(t *testing.T) {
	in := analysis.Input{Facts: results.Facts{Nodes: []string{"n1"}, Duration: time.Minute, Usage: &results.Usage{Machine: new(results.Noise)}}}
	for at := time.Duration(0); at < time.Minute; at += time.Second {
		in.Samples = append(in.Samples, bench.Sample{Due: at, Sent: at, Done: at + 1, Arg: uint64(at + 1), Kind: bench.Write, Class: bench.Probe, Outcome: bench.Unknown})
	}
	for stalled, want := range map[time.Duration]int{30 * time.Second: 1, 59 * time.Second: 0} {
		in.Facts.Usage.Machine.Stalled = stalled
		if o := Judge(in, scenario.Regression{}, nil); len(o.Symptoms) != want {
			t.Errorf("threads waited for %v: got %+v, want %d symptoms", stalled, o.Symptoms, want)
		}
	}
}

// A throttled leader can hold up a healthy majority, but a throttle excuses nothing once it is healed.
func TestNoProgressIsDueDuringAThrottle(t *testing.T) {
	in := analysis.Input{Facts: results.Facts{Nodes: []string{"n1", "n2", "n3"}, Duration: time.Minute, Guarantees: results.Guarantees{Replicated: true}}}
	for at := time.Duration(0); at < time.Minute; at += 100 * time.Millisecond {
		in.Samples = append(in.Samples, bench.Sample{Due: at, Sent: at, Done: at + 1, Node: 1, Arg: uint64(at + 1), Kind: bench.Write, Class: bench.Probe, Outcome: bench.Unknown})
	}
	for _, c := range []struct {
		fault  string
		until  time.Duration
		stalls bool
	}{
		{"throttle(n1, 0.01)", time.Minute, false},
		{"throttle(n1, 0.01)", time.Second, true},
		{"pause(n1)", time.Minute, true},
	} {
		in.Faults = []bench.Interval{during(c.fault, 0, c.until, "n1")}
		if o := Judge(in, scenario.Regression{}, nil); slices.ContainsFunc(o.Symptoms, isLackOfProgress) != c.stalls {
			t.Errorf("%s until %v: got %+v, want a lack of progress: %t", c.fault, c.until, o.Symptoms, c.stalls)
		}
	}
}

// Saturated CPUs can explain a timeout, but not a crash or a wrong response.
func TestSaturatedCPUsExcuseOnlyTimeouts(t *testing.T) {
	messages := golden.Open(t)
	for kind, c := range map[string]struct {
		excused bool
		change  func(*analysis.Input)
	}{
		"no-recovery": {true, func(in *analysis.Input) {
			in.Facts.Notes = map[string]string{results.NoteConverged: "not within 10s"}
			in.Samples[1].Class, in.Samples[1].Outcome = bench.Final, bench.Rejected
		}},
		"no-convergence": {true, func(in *analysis.Input) {
			in.Facts.Nodes, in.Facts.Guarantees.Replicated = []string{"n1", "n2"}, true
			in.Facts.Statuses = []results.Final{{Node: "n1", Up: true, Applied: 2}, {Node: "n2", Up: true, Applied: 1}}
		}},
		"no-healing": {true, func(in *analysis.Input) {
			in.Facts.Failure = "kill(n1) could not be healed: not ready within 30s"
			in.Facts.FailureKind = results.NotHealed
		}},
		"exit":         {false, func(in *analysis.Input) { in.Events = []bench.Event{{Node: "n1", Kind: bench.EventFailed}} }},
		"linearizable": {false, func(in *analysis.Input) { in.Samples[1].Result = 8 }},
	} {
		var unsaturated string // why the same trial is inconclusive on an idle machine, if it is
		for _, stalled := range []time.Duration{0, time.Second} {
			in := analysis.Input{
				Facts: results.Facts{Nodes: []string{"n1"}, Duration: time.Second, Usage: &results.Usage{Machine: &results.Noise{Stalled: stalled}}},
				Samples: []bench.Sample{
					{Due: 1, Sent: 1, Done: 2, Kind: bench.Write, Arg: 7, Outcome: bench.OK},
					{Due: 3, Sent: 3, Done: 4, Kind: bench.Read, Result: 7, Outcome: bench.OK},
				},
			}
			in.Facts.Guarantees.Reads = "linearizable"
			c.change(&in)
			o, excused := Judge(in, scenario.Regression{}, nil), c.excused && stalled > 0
			if stalled == 0 {
				unsaturated = o.Inconclusive
			}
			found := slices.ContainsFunc(o.Symptoms, func(s Symptom) bool { return s.Kind == kind })
			if found == excused || (o.Inconclusive != unsaturated) != excused {
				t.Errorf("%s, threads waited for %v: got %+v and %q", kind, stalled, o.Symptoms, o.Inconclusive)
			}
			if excused {
				messages.Check(t, kind, o.Inconclusive)
			}
		}
	}
}

// Messages that a healed fault has delayed make the first final reads time out.
func TestSlowEndIsNoFinding(t *testing.T) {
	s := spaceOf(t, "{system: etcdraft, prevote: false}", "load: {abandon: 300ms}")
	p := s.Typical()
	p.Duration, p.Faults = 3*time.Second, []Fault{{At: 2900 * time.Millisecond, For: 100 * time.Millisecond, Parts: []string{"delay(all, 900ms)"}}}
	p.Rate, p.Quiet, p.Probes = 10, time.Second, 0
	o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: s.Scenario(p)})
	if err != nil || o.NotRun != "" || o.Symptoms != nil || o.Inconclusive != "" {
		t.Errorf("%v: %+v", err, o)
	}
}

func TestFailures(t *testing.T) {
	for kind, want := range map[results.Failure]string{
		results.NotHealed:    "no-healing",
		results.NodeFailed:   "protocol",
		results.ClientFailed: "protocol",
		"":                   "crash",
	} {
		if got := failure(kind, "load: a log says that it could not be healed"); got.Kind != want || got.Class != Liveness {
			t.Errorf("%s: got %+v, want %s", kind, got, want)
		}
	}
}

// Each scenario in testdata was shrunk from a finding whose cause was in nines.
func TestFixedFindings(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.yaml")
	if len(files) == 0 {
		t.Fatal("no scenario")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: string(text)})
		if err != nil || o.NotRun != "" || o.Symptoms != nil || o.Inconclusive != "" {
			t.Errorf("%s: %v %s %s %+v", file, err, o.NotRun, o.Inconclusive, o.Symptoms)
		}
	}
}
