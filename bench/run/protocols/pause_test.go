package protocols_test

import (
	"slices"
	"strings"
	"testing"

	"nines/adapters/protocol/raft"
	"nines/analysis"
	"nines/bench"
	"nines/bench/run/declared"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/internal/testenv"
)

var cpuSections = []string{"{}", "{model: go-tcp}"}

// The followers of a paused leader wait for their election timeouts of 1 to 2 s. A paused follower finds the heartbeats
// that it has missed, and so starts no election.
func TestPauseReplacesOnlyALeader(t *testing.T) {
	for _, cpu := range cpuSections {
		in := record(t, protocols.All(), "systems: [{system: etcdraft, prevote: false}]\ncpu: %s\nduration: 16s\nload: {rate: 50}\nfaults:\n"+
			"- {at: 1s, for: 4s, fault: pause(follower)}\n- {at: 8s, for: 4s, fault: pause(leader)}", cpu)
		elections := slices.DeleteFunc(slices.Clone(in.Events), func(e bench.Event) bool { return e.Kind != bench.EventLeader || e.At < 0 })
		if len(elections) != 1 || elections[0].At < in.Faults[1].Start {
			t.Errorf("cpu %s: elections %v, want one after the leader's pause", cpu, elections)
		}
		s := analysis.Analyze(in, analysis.Options{})
		if follower, leader := s.Episodes[0].Out.Total, s.Episodes[1].Out.Total; follower != 0 || leader < 900 || leader > 2100 {
			t.Errorf("cpu %s: downtime of %v ms for a follower, and %v ms for the leader", cpu, follower, leader)
		}
	}
}

// A leader that resumes has reads waiting, and must notice that its lease has expired before it answers them.
func TestPauseAccusesNoCorrectProtocol(t *testing.T) {
	systems := []string{"raft", "{system: paxos, reads: lease}", "etcdraft", "omnipaxos", "epaxos"}
	for seed := range testenv.SeedRange(1, 20) {
		for i, system := range systems {
			cpu := cpuSections[(int(seed%2)+i)%2]
			in := record(t, protocols.All(), "systems: [%s]\ncpu: %s\nseed: %d\nduration: 14s\nload: {rate: 50}\nworkload: {name: register, keys: 5}\nfaults:\n"+
				"- {at: 1s, for: 3s, fault: pause(leader)}\n- {at: 6s, for: 4s, fault: pause(n1)}\n- {at: 8s, for: 1s, fault: crash(n1)}", system, cpu, seed)
			if s := analysis.Analyze(in, analysis.Options{}); s.Verdict != analysis.VerdictOK || in.Faults[0].Evidence == "" {
				t.Errorf("%s, cpu %s, seed %d: verdict %s, evidence %q", system, cpu, seed, s.Verdict, in.Faults[0].Evidence)
			}
		}
	}
}

func TestOnlyTheDeclarationDecidesWhetherAnOutsideSystemPauses(t *testing.T) {
	onLoop, onGoroutines := raft.System(), raft.System()
	onLoop.Name, onGoroutines.Name, onGoroutines.EventLoop = "loop", "goroutines", false
	systems := setup.Systems{declared.Outside(onLoop, nil), declared.Outside(onGoroutines, nil)}
	for order, want := range map[string]string{"loop, goroutines": "was paused", "goroutines, loop": "cannot stop its timers"} {
		in := record(t, systems, "systems: [%s]\nduration: 2s\nload: {rate: 10}\nfaults: [{at: 500ms, for: 1s, fault: pause(n1)}]", order)
		if got := in.Faults[0].Evidence + in.Faults[0].NA; !strings.Contains(got, want) {
			t.Errorf("the first of %s: %q, want %q", order, got, want)
		}
	}
}
