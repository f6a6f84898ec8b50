package chaos

import (
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// staged returns a step whose stage kills n3.
func staged(t *testing.T) Step {
	return Step{At: 5 * s, For: 2 * s, Fault: must(t, "isolate(n1)"), Stage: []Fault{must(t, "kill(n3)")}, Episodes: 3, Recover: 10 * s, Rest: s}
}

// The stage kills a node before each episode. The episode starts when the other nodes serve, and the
// node restarts after it.
func TestStage(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := staged(t)
		list, err := Run(t.Context(), Config{
			Cluster: f, Base: f.base, Steps: []Step{step}, Duration: step.Longest(), Seed: 7, Health: healthy(func() bool { return f.activeFaults() == nil }),
			Serves: func(since time.Duration, hit []string) bool {
				if !slices.Equal(hit, []string{"n3"}) || f.Status("n3").Up {
					t.Errorf("n3 is up, or others were hit: %v", hit)
				}
				return time.Since(f.base)-since >= 3*s
			},
			Changed: func(_ bench.Interval, inForce bool) {
				if f.Status("n3").Up {
					t.Error("n3 is up during the fault")
				}
			},
		})
		if err != nil || len(list) != 3 || f.activeFaults() != nil {
			t.Fatal(list, err, f.activeFaults())
		}
		for n, v := range list {
			set := v.Staged + 3*s + step.Rest
			if v.Start < set || v.Start > set+step.Rest || v.End-v.Injected != 2*s || v.Evidence == "" || !slices.Equal(v.Nodes, []string{"n1"}) {
				t.Errorf("episode %d: %+v", n, v)
			}
		}
	})
}

// If the other nodes do not resume serving, there is no episode, and no fault stays active.
func TestStageFails(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := staged(t)
		list, err := Run(t.Context(), Config{
			Cluster: f, Base: f.base, Steps: []Step{step}, Duration: step.Longest(), Seed: 7, Health: healthy(func() bool { return true }),
			Serves: func(time.Duration, []string) bool { return false },
		})
		if err != nil || len(list) != 1 || f.activeFaults() != nil {
			t.Fatal(list, err, f.activeFaults())
		}
		golden.Check(t, messages, "nobody is served", list[0].Error, "kill(n3)")
	})
	alone := staged(t)
	alone.Episodes = 0
	if p := alone.Problems(time.Minute); len(p) != 1 || p[0].Field != "stage" {
		t.Errorf("a stage without episodes: %v", p)
	}
}

// A stage fails if its leadership transfer times out.
func TestStageWithFailedTransfer(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := staged(t)
		f.ignoresTransfer, step.Stage = true, []Fault{must(t, "transfer-leader(n2)")}
		list, err := Run(t.Context(), Config{
			Cluster: f, Base: f.base, Steps: []Step{step}, Duration: step.Longest(), Health: healthy(func() bool { return true }),
			Serves: func(time.Duration, []string) bool { return true },
		})
		if err != nil || len(list) == 0 {
			t.Fatalf("%+v, %v", list, err)
		}
		golden.Check(t, messages, "error", list[0].Error, "n1 n2")
	})
}
