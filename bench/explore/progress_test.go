package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/adapters/protocol/paxos"
	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/chaos"
)

// fileOf returns a system file with further fields, as an entry of the field systems.
func fileOf(fields string) string {
	return `{system: node.yaml, definition: "{format: 1, name: node, processes: [{command: ./node}], client: {protocol: maelstrom}` + fields + `}"}`
}

func TestFirstTrialsAreTheSimplest(t *testing.T) {
	for _, c := range []struct {
		system, line, want string
		lasting            bool
	}{
		{"etcd", "", "isolate(leader) isolate(follower) crash(leader) crash(follower) pause(leader) pause(follower)", true},
		{fileOf(""), "", "isolate(leader) isolate(follower) pause(leader) pause(follower)", true},
		{"2pc-raft", "", "isolate(leader) isolate(follower) crash(leader) crash(follower)", true},
		{"epaxos", "", "isolate(n1) isolate(n2) isolate(n3) crash(n1) crash(n2) crash(n3)", true},
		// These need every node, and only have to recover.
		{fileOf(", quorum: all"), "", "isolate(n1) pause(n1)", false},
		{"raft", "nodes: 2", "isolate(n1) crash(n1)", false},
		{"2pc", "", "isolate(n1) crash(n1)", false},
		{"single", "", "crash(n1)", false},
	} {
		s := spaceOf(t, c.system, c.line)
		for i, want := range strings.Fields(c.want) {
			p := s.Plan(1, uint64(i+1))
			if len(p.Faults) != 1 || p.Faults[0].Text() != want || (p.Faults[0].For > s.ProgressTimeout) != c.lasting {
				t.Errorf("%s: trial %d has %v, want %s, lasting: %t", c.system, i+1, p.Faults, want, c.lasting)
			}
			if timeout := parsePlan(t, s, p).Load.Abandon; timeout < s.ProgressTimeout/4 {
				t.Errorf("%s: a write that takes over %v would count as a lack of progress", c.system, timeout)
			}
		}
	}
}

func TestSimpleTrialKeepsItsProgressTimeout(t *testing.T) {
	s := spaceOf(t, fileOf(""))
	p, want := s.Plan(1, 1), s.ProgressTimeout
	s.setTimeScale(leastTimeScale)
	if got := parsePlan(t, s, p).Regression.ProgressTimeout; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCorrectSystemsPassTheSimpleTrials(t *testing.T) {
	for _, name := range []string{"single", "raft", "paxos", "epaxos", "2pc", "2pc-raft", "calvin", "percolator", "{system: paxos, quorums: 3/1}"} {
		s := newSearch(t, name, NewMemory(protocols.All(), nil))
		s.Trials = uint64(len(s.Space.simpleFaults()))
		if err := s.Run(t.Context()); err != nil || s.State.Findings != nil || s.State.Coverage.Liveness != int(s.Trials) {
			t.Errorf("%s: %v: %+v", name, err, s.State)
		}
	}
}

// searchOf returns a search of Paxos with other settings, under a declaration that does not reflect them.
func searchOf(t *testing.T, settings map[string]string, change func(*system.System)) *Search {
	t.Helper()
	configured, err := paxos.System().With(settings)
	if err != nil {
		t.Fatal(err)
	}
	y := system.System{Name: "store", Open: configured.Open, Nodes: 3, EventLoop: true, Deduplicates: true}
	change(&y)
	systems := setup.Systems{declared.System(y)}
	o, err := ParseOptions("systems: [store]", nil, InProcess(systems))
	if err != nil {
		t.Fatal(err)
	}
	space, err := NewSpace(o)
	if err != nil {
		t.Fatal(err)
	}
	return &Search{Space: space, Runner: NewMemory(systems, nil), Dir: t.TempDir(), Budget: time.Hour, State: State{Seed: 1}}
}

// forgetTimeout makes the search treat its system as one that declares no timeout.
func forgetTimeout(s *Search) {
	s.Space.traits.Facts.Election = 0
	s.Space.options.Given = slices.DeleteFunc(s.Space.options.Given, func(path string) bool { return path == "timing.election" })
	s.Space.setTimeScale(time.Second)
}

func TestOneLostNodeStopsAll(t *testing.T) {
	needsAll := map[string]string{"quorums": "3/3"}
	s := searchOf(t, needsAll, func(*system.System) {})
	forgetTimeout(s)
	s.Trials = 16
	if err := s.Run(t.Context()); err != nil || len(s.State.Findings) == 0 {
		t.Fatalf("%v: %+v", err, s.State)
	}
	if f := s.State.Findings[0]; f.Kind != noProgress || f.Trial != 1 || !f.Confirmed || f.Seen != 1 {
		t.Errorf("want a lack of progress in the first trial, and no other trial spent on it: %+v", f)
	}

	s = searchOf(t, needsAll, func(y *system.System) { y.Quorum.Serve = system.All })
	s.Trials = 4
	if err := s.Run(t.Context()); err != nil || s.State.Findings != nil || s.State.Coverage.Liveness == 0 {
		t.Errorf("with the declaration that it needs all nodes: %v: %+v", err, s.State)
	}
}

func TestSlowFailoverIsNoFinding(t *testing.T) {
	s := newSearch(t, "raft]\ntiming: {election: 34s..42s} #", NewMemory(protocols.All(), nil))
	forgetTimeout(s)
	s.Trials = 1
	if err := s.Run(t.Context()); err != nil || s.State.Findings != nil || s.State.TimeScale != 32*time.Second {
		t.Errorf("%v: %+v", err, s.State)
	}
}

func TestProgressIsCheckedThroughout(t *testing.T) {
	s := spaceOf(t, fileOf(""))
	s.setTimeScale(leastTimeScale)
	simple := uint64(len(s.simpleFaults()))
	checks := 0
	for n := uint64(1); n <= 100; n++ {
		if s.Plan(1, simple+n).Duration > scheduleOf(s, 1, n).lastEnd()+s.ProgressTimeout {
			checks++
		}
		if checks < int(n/5) {
			t.Fatalf("only %d of the first %d schedules end with a check of progress", checks, n)
		}
	}
}

func TestHeadlineWithoutACheckOfProgress(t *testing.T) {
	for checks, want := range []bool{true, false} {
		s := State{Coverage: Coverage{Trials: 3, Liveness: checks}}
		if got := s.Headline(); strings.Contains(got, "liveness was not tested") != want {
			t.Errorf("after %d checks: %s", checks, got)
		}
	}
}

func TestUnsupportedFaultsAreNotMissed(t *testing.T) {
	s := searchOf(t, nil, func(y *system.System) {
		y.Configure = func(y *system.System, _ map[string]string) error {
			y.Unsupported = chaos.CanDrift
			return nil
		}
	})
	s.Space.Kinds, s.Trials = []string{"drift", "transfer-leader", "replace"}, 2
	err := s.Run(t.Context())
	if got := s.Space.describeMissed(&s.State.Coverage); err != nil || len(got) != 1 || !strings.HasPrefix(got[0], "Not applicable") {
		t.Errorf("%v: %q", err, got)
	}
}
