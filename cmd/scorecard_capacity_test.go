package cmd

import (
	"math"
	"path/filepath"
	"testing"

	"nines/analysis/scorecard"
	"nines/internal/testenv"
)

// Over these links, the first 2,048 clients get about 6,000 responses per second, which leave every node idle for some time.
func TestScorecardAddsClientsUntilANodeIsSaturated(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "out")
	args := []string{"scorecard", "--systems", "paxos", "--time-limit", "1s", "--out", dir}
	for _, set := range []string{
		"links=150ms", "load.deadline=2s", "faults[0].episodes=1", "repeat=1", "duration=1s", "warmup=1s",
		"cpu={per_command: 100us, per_message: 1us}",
	} {
		args = append(args, "--set", set)
	}
	out, errs, _ := nines(t, args...) // the exit code depends on the steps in real time, which are too short
	card, err := scorecard.Read(dir)
	if err != nil || len(card.Rows[0].Sizes) != 3 {
		t.Fatalf("%v: %s%s", err, errs, out)
	}
	for _, size := range card.Rows[0].Sizes {
		if got := size.Capacity; got.Value == nil || got.AtLeast || math.Abs(*got.Value/1e4-1) > scorecard.Margin {
			t.Errorf("on %d nodes the capacity is %s (a lower bound: %v), want 1/per_command", size.Nodes, describeValue(got), got.AtLeast)
		}
	}
}
