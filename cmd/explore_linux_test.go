package cmd

import (
	"path/filepath"
	"testing"
	"time"

	"nines/adapters/host/sandbox"
	"nines/cmd/internal/clitest"
	"nines/cmd/internal/exit"
	"nines/internal/explore"
	"nines/internal/test/testenv"
)

// The search measures how fast a node of another language fails over, and the first classic schedule shows its stale reads.
func TestExploreMaelstromNode(t *testing.T) {
	clitest.Slow(t)
	_, err := sandbox.Find(t.Context())
	testenv.Require(t, err)
	node, dir := testenv.Program(t, "python3")+" testdata/maelstrom/raft.py", filepath.Join(t.TempDir(), "search")
	exitsWith(t, exit.Violation, "explore", "--maelstrom", node+" local-reads", "--first", "--trials", "4", "--shrink", "0", "--out", dir)
	f, state := wantFinding(t, dir, explore.Safety), searchIn(t, dir)
	if state.Failover < 100*time.Millisecond || state.TimeScale > time.Second || f.Leaders == "" {
		t.Errorf("a failover took %v, the time scale is %v, and the finding is %+v", state.Failover, state.TimeScale, f)
	}
	saved := filepath.Join(dir, state.System, f.Dir, explore.ScenarioFile)
	exitsWith(t, exit.OK, "run", saved, "--maelstrom", node, "--repeat", "1", "--out", filepath.Join(t.TempDir(), "run"))
}
