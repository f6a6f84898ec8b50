package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/internal/testenv"
	"nines/results"
)

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

// operationOf returns a fault from 1 s to 100 s whose steps, such as "join n2", take a second each.
func operationOf(fault string, steps ...string) bench.Interval {
	f := during(fault, seconds(1), seconds(100))
	o := bench.Operation{Fault: fault}
	for i, step := range steps {
		action, node, _ := strings.Cut(step, " ")
		o.Steps = append(o.Steps, bench.OperationStep{Action: action, Nodes: []string{node}, Start: seconds(1 + i), End: seconds(2 + i)})
		if !slices.Contains(f.Nodes, node) {
			f.Nodes = append(f.Nodes, node)
		}
	}
	f.For, f.Operations = seconds(99), []bench.Operation{o}
	return f
}

// trialWith returns a trial of 100 s with one correct write and read.
func trialWith(nodes int, faults ...bench.Interval) analysis.Input {
	return analysis.Input{
		Facts: results.Facts{
			Nodes: setup.NodeNames(nodes), Duration: seconds(100), Guarantees: results.Guarantees{Reads: "linearizable", Replicated: true},
		},
		Samples: []bench.Sample{
			{Due: 1, Sent: 1, Done: 2, Kind: bench.Write, Arg: 7, Outcome: bench.OK},
			{Due: 3, Sent: 3, Done: 4, Kind: bench.Read, Result: 7, Outcome: bench.OK},
		},
		Faults: faults,
	}
}

func violations(o Outcome) (kinds []string) {
	for _, s := range o.Symptoms {
		if s.Class != Allowed {
			kinds = append(kinds, s.Kind)
		}
	}
	return kinds
}

// Each case is played second by second, which tells whether a majority was ever down while a node was empty.
func TestWrongReadCountsOnlyWithinTheFaultModel(t *testing.T) {
	counts := make(map[bool]int)
	for seed := range testenv.SeedRange(400, 10000) {
		r := rand.New(rand.NewPCG(seed, 0))
		nodes, wipes, careless := 3+2*r.IntN(2), r.IntN(4) > 0, r.IntN(2) == 0
		fault, change, await := "restart(rolling)", []string{"stop", "start"}, []string{"ready", "catch-up"}
		if wipes {
			fault, change, await = "replace(all)", []string{"remove", "join"}, []string{"ready", "catch-up", "promote"}
		}
		var steps, deferred []string
		for _, node := range setup.NodeNames(1 + r.IntN(nodes)) {
			for i, action := range slices.Concat(change, await) {
				if careless && i >= len(change) {
					deferred = append(deferred, action+" "+node)
				} else {
					steps = append(steps, action+" "+node)
				}
			}
		}
		steps = append(steps, deferred...)
		faults := []bench.Interval{operationOf(fault, steps...)}
		var killed [40][]string // by second
		for i := range r.IntN(4) {
			node, from := fmt.Sprint("n", 1+r.IntN(nodes)), 1+r.IntN(len(steps)+3)
			to := from + 1 + r.IntN(3)
			f := during("kill("+node+")", seconds(from), seconds(to), node)
			switch {
			case r.IntN(4) == 0:
				faults = append(faults, during("delay(all, 5ms)", f.Start, f.End, setup.NodeNames(nodes)...))
				continue
			case i == 0:
				o := &faults[0].Operations[0]
				o.Fault += " + at(ready, " + f.Fault + ")"
				o.Triggered = &bench.TriggeredFault{Fault: f.Fault, Nodes: f.Nodes, Start: f.Start, End: f.End}
				faults[0].Fault = o.Fault
			default:
				faults = append(faults, f)
			}
			for at := from; at < to; at++ {
				killed[at] = append(killed[at], node)
			}
		}
		within := true
		var empty []string
		for i, step := range steps {
			action, node, _ := strings.Cut(step, " ")
			if action == "remove" {
				empty = append(empty, node)
			}
			down := slices.Compact(slices.Sorted(slices.Values(slices.Concat(empty, killed[1+i]))))
			within = within && (len(empty) == 0 || 2*len(down) < nodes)
			if action == "promote" {
				empty = slices.DeleteFunc(empty, func(n string) bool { return n == node })
			}
		}
		in := trialWith(nodes, faults...)
		in.Samples[1].Result = 8
		o := Judge(in, scenario.Regression{}, nil)
		if counts[within]++; len(o.Symptoms) == 0 || slices.Contains(violations(o), "linearizable") != within {
			t.Fatalf("seed %d: within the model: %t, but got %+v for %+v", seed, within, o.Symptoms, faults)
		}
	}
	if counts[true] < 50 || counts[false] < 50 {
		t.Errorf("the cases are one-sided: %v", counts)
	}
}

// While n1 is empty, other nodes are killed or paused. What the system declares decides whether that excuses a wrong read.
func TestReplacementNeedsTheDeclaredQuorum(t *testing.T) {
	for _, c := range []struct {
		rule    string
		nodes   int
		absent  []string
		excused bool
	}{
		{"majority", 5, []string{"n2"}, false},
		{"majority", 5, []string{"n2", "n3"}, true},
		{"4/2", 5, nil, false},
		{"4/2", 5, []string{"n2"}, true},
		{"1", 3, []string{"n2"}, false},
		{"majority of 3", 5, []string{"n2"}, true},
		{"majority of 3", 5, []string{"n4", "n5"}, false},
		{"all", 3, nil, false},
		{"majority", 2, nil, false},
		{"", 3, []string{"n2"}, true},
	} {
		for _, kind := range []string{"kill", "pause"} {
			in := trialWith(c.nodes, operationOf("replace(n1)", "remove n1", "join n1", "ready n1", "catch-up n1", "promote n1"))
			for _, node := range c.absent {
				in.Faults = append(in.Faults, during(kind+"("+node+")", seconds(2), seconds(3), node))
			}
			if err := in.Facts.Guarantees.Design.Quorum.UnmarshalText([]byte(c.rule)); err != nil {
				t.Fatal(err)
			}
			in.Samples[1].Result = 8
			if o := Judge(in, scenario.Regression{}, nil); slices.Contains(violations(o), "linearizable") == c.excused {
				t.Errorf("%s, %+v: got %+v", kind, c, o.Symptoms)
			}
		}
	}
}

func TestUnfinishedOperations(t *testing.T) {
	restarted, joined := []string{"stop n1", "start n1", "ready n1"}, []string{"remove n1", "join n1", "ready n1", "catch-up n1"}
	killed := during("kill(n2)", 0, seconds(95), "n2")
	for name, c := range map[string]struct {
		steps        []string
		lasted       int // the seconds of the last step
		expired      bool
		other        []bench.Interval
		exits, down  bool
		want         string
		inconclusive bool
	}{
		"cannot start":                {steps: restarted[:2], lasted: 1, want: noHealing},
		"never responds":              {steps: restarted, lasted: 97, want: noHealing},
		"silent during another fault": {steps: restarted, lasted: 97, other: []bench.Interval{killed}},
		"crashes":                     {steps: restarted, lasted: 1, exits: true, want: "exit"},
		"crashes on a full disk":      {steps: restarted, lasted: 1, exits: true, other: []bench.Interval{during("disk-full(n1)", 0, 1, "n1")}},
		"switchover fails":            {steps: []string{"switchover n1"}, lasted: 5},
		"restart runs out of time":    {steps: restarted, lasted: 97, expired: true},
		"stays down after that":       {steps: restarted, lasted: 97, expired: true, down: true, want: noConvergence},
		"never catches up":            {steps: joined, lasted: 96, expired: true, down: true, want: noConvergence},
		"is never admitted":           {steps: joined[:2], lasted: 98, expired: true, want: noHealing},
		"join runs out of time":       {steps: joined[:2], lasted: 5, expired: true, down: true, inconclusive: true},
		"join has no majority":        {steps: joined[:2], lasted: 98, expired: true, down: true, other: []bench.Interval{killed}, inconclusive: true},
		"crashes without a majority":  {steps: joined, lasted: 1, exits: true, other: []bench.Interval{killed}},
	} {
		f := operationOf("restart(rolling)", c.steps...)
		if c.steps[0] == joined[0] {
			f = operationOf("replace(n1)", c.steps...)
		}
		op := &f.Operations[0]
		last := &op.Steps[len(op.Steps)-1]
		last.End = last.Start + seconds(c.lasted)
		op.Unfinished, op.Expired = "a reason", c.expired
		in := trialWith(3, append(c.other, f)...)
		for i, node := range in.Facts.Nodes {
			in.Facts.Statuses = append(in.Facts.Statuses, results.Final{Node: node, Up: i > 0 || !c.down})
		}
		if c.exits {
			in.Events = []bench.Event{{At: last.End, Node: "n1", Kind: bench.EventFailed}}
		}
		o := Judge(in, scenario.Regression{}, nil)
		if got := strings.Join(violations(o), " "); got != c.want || strings.Contains(o.Inconclusive, "a reason") != c.inconclusive {
			t.Errorf("%s: got %q and %q, want %q", name, got, o.Inconclusive, c.want)
		}
	}
}

// No write is acknowledged while a node is replaced and the leader stays down. Only five nodes must tolerate that.
func TestProgressDuringReplacement(t *testing.T) {
	for nodes, want := range map[int][]string{3: nil, 5: {noProgress}} {
		f := operationOf("replace(n1) + at(catch-up, kill(leader))", "remove n1", "join n1", "ready n1", "catch-up n1", "promote n1")
		op := &f.Operations[0]
		op.Steps[3].End, op.Steps[4].Start, op.Steps[4].End = seconds(100), seconds(100), seconds(100)
		op.Triggered = &bench.TriggeredFault{Fault: "kill(leader)", Nodes: []string{"n2"}, Start: seconds(4), End: seconds(100)}
		in := trialWith(nodes, f)
		for at := 5; at < 100; at++ {
			in.Samples = append(in.Samples, bench.Sample{
				Due: seconds(at), Sent: seconds(at), Done: seconds(at) + 1, Node: 2, Arg: uint64(100 + at), Kind: bench.Write, Class: bench.Probe, Outcome: bench.Unknown,
			})
		}
		if got := violations(Judge(in, scenario.Regression{}, nil)); !slices.Equal(got, want) {
			t.Errorf("%d nodes: got %v, want %v", nodes, got, want)
		}
	}
}

func TestThresholdsDuringOperations(t *testing.T) {
	s := spaceOf(t, "paxos", `thresholds: ["write_downtime < 5s"]`)
	for fault, want := range map[string]int{
		"restart(rolling, graceful) + at(start, loss(all, 99%) for 8s)":  1,
		"restart(rolling, graceful) + at(start, kill({n2, n3}) for 8s)":  0, // no majority
		"restart(rolling, graceful) + at(start, loss(all, 99%) for 99s)": 0, // unfinished
	} {
		p := s.Typical()
		p.Duration, p.Faults = seconds(30), []Fault{{At: seconds(2), For: seconds(25), Parts: []string{fault}}}
		o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: s.Scenario(p)})
		if err != nil || o.NotRun != "" || len(violations(o)) != want {
			t.Errorf("%s: %v: %+v", fault, err, o)
		}
	}
}

// The lack of a majority explains slow and failed requests, but no wrong result, whatever its metric is called.
func TestLostMajorityExcusesNoWrongResults(t *testing.T) {
	restart := operationOf("restart(rolling)", "stop n1", "start n1", "ready n1", "catch-up n1")
	kill := during("kill(n2)", seconds(1), seconds(50), "n2")
	restart.Evidence = "n1 restarted"
	kill.Evidence = "n2 was killed"
	in := trialWith(3, restart, kill)
	in.Facts.Guarantees = results.Guarantees{Reads: "local", Replicated: true, Survives: results.DurableNever}
	in.Facts.Deadline = time.Second
	in.Facts.Probe = time.Second
	in.Facts.Once = true
	in.Facts.Offered = 2
	add := func(at int, s bench.Sample) {
		s.Due = seconds(at)
		s.Sent = s.Due
		s.Done = s.Due + time.Millisecond
		s.Outcome = bench.OK
		in.Samples = append(in.Samples, s)
	}
	add(60, bench.Sample{Kind: bench.Write, Class: bench.Main, Arg: 8})
	add(61, bench.Sample{Kind: bench.Read, Class: bench.Main, Result: 7})
	add(62, bench.Sample{Kind: bench.Write, Class: bench.Probe, Key: 9, Arg: 9})
	add(63, bench.Sample{Kind: bench.Read, Class: bench.Probe, Key: 9})
	add(101, bench.Sample{Kind: bench.Read, Class: bench.Final, Key: 9})
	for _, text := range []string{"lost_writes = 0", "stale_reads = 0", "missed_reads = 0"} {
		o := Judge(in, scenario.Regression{}, []string{text})
		if !slices.ContainsFunc(o.Symptoms, func(s Symptom) bool { return s.Class == Threshold }) {
			t.Errorf("%s: got %+v, want a breach", text, o.Symptoms)
		}
	}
}

func TestShrinkingDropsOptionsAndTriggers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ needs, lacks []string }{
		{[]string{"rolling", "wait=process"}, []string{"order=", "switchover", "at("}},
		{[]string{"replace(", "at(catch-up"}, []string{"order=", "switchover", "wait=", "catch-up "}},
	} {
		s := newSearch(t, "etcdraft", &fakeRunner{needs: c.needs})
		s.First = true
		if err := s.Run(t.Context()); err != nil || len(s.State.Findings) != 1 {
			t.Fatalf("%v: %v, %+v", c.needs, err, s.State)
		}
		faults := s.State.Findings[0].Plan.Faults
		if len(faults) != 1 || slices.ContainsFunc(c.lacks, func(text string) bool { return strings.Contains(faults[0].Text(), text) }) {
			t.Errorf("%v: shrunk to %v", c.needs, faults)
		}
	}
}

func TestShrinkingKeepsOnlyTheTriggeredFault(t *testing.T) {
	for _, trigger := range []string{"at(start, isolate(leader))", "at(start 2, isolate(leader) for 2s)"} {
		p := Plan{Faults: []Fault{{Parts: []string{"restart(rolling)", trigger}}}}
		if got := fewerOptions(p)[0].Faults[0].Text(); got != "isolate(leader)" {
			t.Errorf("%s became %s", trigger, got)
		}
	}
}

// Without other faults, every drawn operation finishes, and a correct system has no symptom.
func TestDrawnOperationsFinish(t *testing.T) {
	s, err := newSpace("systems: [etcdraft]\nload: {rate: 5}", func(o *Options) { o.Only = []string{rollingRestart, replace} })
	if err != nil {
		t.Fatal(err)
	}
	s.options.Scenario.Thresholds = []string{"lost_writes == 0"} // adds the probes that the threshold needs
	seed := testenv.FirstSeed() + 1
	for n := range uint64(testenv.Seeds(10, 100)) {
		p := s.Plan(seed, n)
		text := s.Scenario(p) + `thresholds: ["lost_writes == 0"]`
		o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: text})
		if err != nil || o.NotRun != "" || len(o.Symptoms) > 0 || o.Inconclusive != "" {
			t.Errorf("seed %d, trial %d: %v: %+v in:\n%s", seed, n, err, o, text)
		}
	}
}
