package chaos

import (
	"slices"
	"testing"
	"time"

	"nines/bench"
)

// catchingUp is a cluster in which n2 lags until a given time.
type catchingUp struct {
	*fake
	until time.Duration
}

func (r catchingUp) Status(node string) bench.Status {
	s := r.fake.Status(node)
	now := uint64(time.Since(r.base) / time.Millisecond) // one entry per millisecond
	s.Committed, s.Applied = now, now-20
	if node == "n2" && time.Since(r.base) < r.until {
		s.Committed, s.Applied = now/4, now/4
	}
	return s
}

// TestLaggingNodesAreRecorded checks that an interval lists the nodes that had not caught up from the
// previous fault, and ignores normal follower lag.
func TestLaggingNodesAreRecorded(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		list, err := Run(t.Context(), Config{Cluster: catchingUp{f, 6 * s}, Base: f.base, Duration: 20 * s, Steps: []Step{
			{At: 1 * s, For: 2 * s, Fault: must(t, "partition(n1 | n2)")},
			{At: 5 * s, For: 2 * s, Fault: must(t, "partition(n1 | n3)")},
			{At: 9 * s, For: 2 * s, Fault: must(t, "partition(n1 | n3)")},
		}})
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range [][]string{{"n2"}, {"n2"}, nil} {
			if got := list[i].Behind; !slices.Equal(got, want) {
				t.Errorf("fault %d: %v were behind, want %v", i+1, got, want)
			}
		}
	})
}

// The node that a stage fault kills is not lagging from an earlier fault, but a node that lagged before is.
func TestLaggingNodesBeforeStage(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := staged(t)
		list, err := Run(t.Context(), Config{
			Cluster: catchingUp{f, step.At + step.Rest}, Base: f.base, Steps: []Step{step}, Duration: step.Longest(),
			Health: healthy(func() bool { return true }), Serves: func(time.Duration, []string) bool { return true },
		})
		if err != nil {
			t.Fatal(err)
		}
		for i, want := range [][]string{{"n2"}, nil, nil} {
			if got := list[i].Behind; !slices.Equal(got, want) {
				t.Errorf("episode %d: %v were behind, want %v", i+1, got, want)
			}
		}
	})
}
