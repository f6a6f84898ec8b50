package cmd

import (
	"path/filepath"
	"testing"

	"nines/analysis/scorecard"
	"nines/internal/testenv"
)

// Over these links, the first 2,048 clients get at most 8,200 responses per second. The leader can serve more.
func TestScorecardAddsClientsUntilANodeIsSaturated(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "out")
	args := []string{"scorecard", "--systems", "paxos", "--time-limit", "1s", "--out", dir}
	for _, set := range []string{
		"links=150ms", "load.deadline=2s", "faults[0].episodes=1", "repeat=1", "duration=1s", "warmup=1s", "workload.preload=off",
		"cpu={per_request: 120us, per_message: 25us, per_command: 12us}",
	} {
		args = append(args, "--set", set)
	}
	out, errs, _ := nines(t, args...) // the exit code depends on the steps in real time, which are too short
	card, err := scorecard.Read(dir)
	if err != nil || len(card.Rows[0].Sizes) != 3 {
		t.Fatalf("%v: %s%s", err, errs, out)
	}
	for _, size := range card.Rows[0].Sizes {
		own := 1 / float64(size.Nodes) // the other requests are forwarded; the batches of entries cost a little more
		most := 1e6 / (own*120 + (1-own)*2*25 + 12)
		if got := size.Capacity; got.Value == nil || got.AtLeast || *got.Value < 0.8*most || *got.Value > 1.05*most {
			t.Errorf("on %d nodes the capacity is %s (a lower bound: %v), want nearly %.0f", size.Nodes, describeValue(got), got.AtLeast, most)
		}
	}
}
