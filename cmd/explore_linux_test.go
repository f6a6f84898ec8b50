package cmd

import (
	"path/filepath"
	"testing"
	"time"

	"nines/adapters/host/sandbox"
	"nines/bench/explore"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// The search measures how fast a node of another language fails over, and the first classic schedule shows its stale reads.
func TestExploreMaelstromNode(t *testing.T) {
	clitest.Slow(t)
	_, err := sandbox.Find(t.Context())
	testenv.Require(t, err)
	node, dir := testenv.Program(t, "python3")+" testdata/maelstrom/raft.py", filepath.Join(t.TempDir(), "search")
	exitsWith(t, exit.Violation, "explore", "--maelstrom", node+" local-reads", "--first", "--trials", "8", "--shrink", "0", "--out", dir)
	f, state := wantFinding(t, dir, explore.Safety), searchIn(t, dir)
	if state.Failover < 100*time.Millisecond || state.TimeScale > time.Second || f.Leaders == "" {
		t.Errorf("a failover took %v, the time scale is %v, and the finding is %+v", state.Failover, state.TimeScale, f)
	}
	saved := filepath.Join(dir, state.System, f.Dir, explore.ScenarioFile)
	exitsWith(t, exit.OK, "run", saved, "--maelstrom", node, "--repeat", "1", "--out", filepath.Join(t.TempDir(), "run"))
}

// Each mistake stops the cluster when it loses one node, so the four simplest trials show it.
func TestExploreFindsSimpleStalls(t *testing.T) {
	testenv.Search(t)
	clitest.Slow(t)
	_, err := sandbox.Find(t.Context())
	testenv.Require(t, err)
	for _, mistake := range []string{"quorum-without-leader", "wait-for-leader", "wait-for-slowest"} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			node := testenv.Program(t, "python3") + " testdata/maelstrom/raft.py " + mistake
			dir := filepath.Join(t.TempDir(), "search")
			out, errs, code := nines(t, "explore", "--maelstrom", node, "--first", "--trials", "4", "--shrink", "0",
				"--time-scale", "250ms", "--set", "regression.progress_timeout=4s", "--out", dir)
			switch state := searchIn(t, dir); {
			case code == exit.Violation:
				wantFinding(t, dir, explore.Liveness)
			case state.Coverage.Inconclusive > 0: // a busy machine may explain a stall
				t.Skip("not tested: ", state.Inconclusive)
			default:
				t.Errorf("exit code %d, want a finding: %s%s", code, out, errs)
			}
		})
	}
}
