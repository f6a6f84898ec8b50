package cmd

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// toleranceArgs returns the arguments for a three-node trial of each system. The faults kill groups of
// nodes with and without the leader, and partition the leader into the minority and the majority.
func toleranceArgs(dir string, systems ...string) []string {
	var faults []string
	for i, f := range []string{
		"kill(with-leader(1))", "kill(with-leader(2))", "kill(with-leader(3))", "kill(with-leader(4))", "kill(without-leader(1))", "kill(without-leader(2))",
		"partition(with-leader(1) | rest)", "partition(with-leader(2) | rest)",
	} {
		faults = append(faults, fmt.Sprintf("{at: %ds, for: 6s, fault: %s}", 3+12*i, f))
	}
	args := []string{"run", "tolerance", "--out", dir, "--set", "matrix={nodes: [3]}", "--set", "faults=[" + strings.Join(faults, ", ") + "]", "--duration", "99s"}
	for _, s := range systems {
		args = append(args, "--systems", s)
	}
	return args
}

// availabilityBySide formats, for each fault and each side, the number of shards that served reads and
// writes.
func availabilityBySide(s *analysis.Summary) string {
	var lines []string
	for _, v := range s.Tolerance {
		line := v.Fault + ":"
		for _, side := range v.Sides {
			line += fmt.Sprintf(" %d nodes %d/%d", len(side.Nodes), side.Reads.Served, side.Writes.Served)
			if side.Dead {
				line += " dead"
			}
		}
		lines = append(lines, line+v.Unjudged)
	}
	return strings.Join(lines, "\n")
}

// TestToleranceOfThree compares three-node clusters with theory. They stay available with one node down
// but not with two, and in a partition the majority side is available, wherever the leader was. In a
// sharded system, each side serves its own shards.
func TestToleranceOfThree(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	messages := golden.Open(t)
	out, _ := exitsWith(t, exit.OK, toleranceArgs(dir, "etcdraft", "2pc")...)
	for name, want := range map[string]string{
		"etcdraft,nodes=3-1": `: 3 nodes 1/1
kill(with-leader(1)): 2 nodes 1/1 1 nodes 0/0 dead
kill(with-leader(2)): 1 nodes 0/0 2 nodes 0/0 dead
kill(with-leader(3)): 3 nodes 0/0 dead
kill(without-leader(1)): 2 nodes 1/1 1 nodes 0/0 dead
kill(without-leader(2)): 1 nodes 0/0 2 nodes 0/0 dead
partition(with-leader(1) | rest): 1 nodes 0/0 2 nodes 1/1
partition(with-leader(2) | rest): 2 nodes 1/1 1 nodes 0/0`,
		"2pc,nodes=3-1": `: 3 nodes 3/3
kill(with-leader(1)): 2 nodes 2/2 1 nodes 0/0 dead
kill(with-leader(2)): 1 nodes 1/1 2 nodes 0/0 dead
kill(with-leader(3)): 3 nodes 0/0 dead
kill(without-leader(1)): 2 nodes 2/2 1 nodes 0/0 dead
kill(without-leader(2)): 1 nodes 1/1 2 nodes 0/0 dead
partition(with-leader(1) | rest): 1 nodes 1/1 2 nodes 2/2
partition(with-leader(2) | rest): 2 nodes 2/2 1 nodes 1/1`,
	} {
		s := recordedSummary(t, dir, name)
		if got := refutingFaults(&s); got != nil {
			t.Errorf("%s differs from its guarantee under %q", name, got)
		}
		if got := availabilityBySide(&s); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, want)
		}
	}
	messages.Check(t, "as guaranteed", golden.Words(out))
	messages.Check(t, "with a false guarantee", golden.Words(checkFalseGuarantee(t, dir)))
}

// The projection takes the quorum for lost exactly if the run measured that writes were down until healing.
func TestQuorumAgreesWithTolerance(t *testing.T) {
	clitest.Slow(t)
	for system, nodes := range map[string]int{"raft": 4, "paxos, quorums: 4/2": 5, "paxos, quorums: 2/4": 5, "2pc": 3, "2pc-raft": 6} {
		dir := filepath.Join(t.TempDir(), "run")
		sizes := fmt.Sprintf("matrix={nodes: [%d]}", nodes)
		systems := fmt.Sprintf("systems=[{label: x, nodes: %d, system: %s}]", nodes, system)
		exitsWith(t, exit.OK, append(toleranceArgs(dir), "--set", sizes, "--set", systems)...)
		s := recordedSummary(t, dir, fmt.Sprintf("x,nodes=%d-1", nodes))
		for _, e := range s.Episodes {
			if e.NA != "" {
				continue
			}
			down := e.OutWrites.Total > 0.9*e.For
			if lost := e.Effect.LosesQuorum(s.Facts.Guarantees.Design.Quorum); lost != down {
				t.Errorf("%s: %s: writes were down for %v ms, but the quorum is lost: %v", system, e.Fault, e.OutWrites.Total, lost)
			}
		}
	}
}

// refutingFaults returns the faults under which the availability differed from the guarantee.
func refutingFaults(s *analysis.Summary) (faults []string) {
	for _, v := range s.Tolerance {
		for _, side := range v.Sides {
			if !side.Reads.Agrees || !side.Writes.Agrees {
				faults = append(faults, v.Fault)
				break
			}
		}
	}
	return faults
}

// checkFalseGuarantee changes the recorded guarantee to claim that a single node stays available. The
// regenerated report must show the faults that refute this. It returns the summary.
func checkFalseGuarantee(t *testing.T, dir string) string {
	t.Helper()
	editFacts(t, resultdir.TrialPath(dir, "etcdraft,nodes=3-1"), func(f *results.Facts) { f.Tolerance.Serve = 1 })
	out, _ := exitsWith(t, exit.OK, "report", dir)
	// Only two faults refute the guarantee: killing both followers, and isolating the leader.
	s := recordedSummary(t, dir, "etcdraft,nodes=3-1")
	if got := refutingFaults(&s); !slices.Equal(got, []string{"kill(without-leader(2))", "partition(with-leader(1) | rest)"}) {
		t.Errorf("the guarantee is refuted by %q", got)
	}
	for _, want := range []string{"kill(without-leader(2))", "partition(with-leader(1)"} {
		if !strings.Contains(out, want) {
			t.Errorf("the report does not say %q:\n%s", want, out)
		}
	}
	if strings.Contains(out, "kill(with-leader(2))") {
		t.Errorf("the report finds a difference where there is none:\n%s", out)
	}
	return out
}
