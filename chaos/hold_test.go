package chaos

import (
	"slices"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// A fault is healed once the unaffected nodes have served requests for Step.Hold, or after Step.For if
// they never do.
func TestHold(t *testing.T) {
	for _, c := range []struct{ outage, want time.Duration }{
		{0, 3 * s},
		{2 * s, 5 * s},
		{8 * s, 10 * s},
		{time.Hour, 10 * s},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			step := Step{At: 5 * s, For: 10 * s, Hold: 3 * s, Fault: must(t, "kill(leader)"), Episodes: 1, Recover: 10 * s, Rest: s}
			list, err := Run(t.Context(), Config{
				Cluster: f, Base: f.base, Steps: []Step{step}, Duration: step.Longest(), Seed: 7, Health: healthy(func() bool { return true }),
				Serves: func(since time.Duration, hit []string) bool {
					if !slices.Equal(hit, []string{"n1"}) {
						t.Errorf("it had hit %v", hit)
					}
					return time.Since(f.base)-since >= c.outage
				},
			})
			if err != nil || len(list) != 1 {
				t.Fatal(list, err)
			}
			if v := list[0]; v.HealFrom-v.Injected != c.want || v.Held != 3*s || v.For != 10*s {
				t.Errorf("out for %v: it lasted %v, want %v: %+v", c.outage, v.HealFrom-v.Injected, c.want, v)
			}
		})
	}
}

func TestHoldProblems(t *testing.T) {
	messages := golden.Open(t)
	good := Step{At: s, For: 10 * s, Hold: 3 * s, Fault: must(t, "kill(leader)"), Episodes: 1, Recover: 10 * s, Rest: s}
	checkProblems(t, messages, "valid", good.Problems(time.Minute), "")
	for name, change := range map[string]func(*Step){
		"negative":             func(s *Step) { s.Hold = -s.Hold },
		"as long as the fault": func(s *Step) { s.Hold = s.For },
		"without episodes":     func(s *Step) { s.Episodes = 0 },
		"of a sequence":        func(s *Step) { s.Fault = must(t, "kill(leader), isolate(n1)") },
	} {
		step := good
		change(&step)
		problems := step.Problems(time.Minute)
		checkProblems(t, messages, name, problems[:min(1, len(problems))], "hold")
	}
	_, err := Run(t.Context(), Config{Cluster: newFake(3), Base: time.Now(), Steps: []Step{good}, Duration: good.Longest(), Health: healthy(nil)})
	golden.Error(t, messages, "without Serves", err, "Serves")
}
