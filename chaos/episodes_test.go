package chaos

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// healthy adapts a function to [Health].
type healthy func() bool

func (h healthy) Healthy(time.Duration) bool { return h() }

// runEpisodes runs one step on a fake three-node cluster in virtual time.
func runEpisodes(t *testing.T, ctx context.Context, f *fake, step Step, first int, h Health) []bench.Interval {
	t.Helper()
	var told []int
	list, err := Run(ctx, Config{
		Cluster: f, Base: f.base, Steps: []Step{step}, Duration: step.Longest(), Seed: 7, First: first, Health: h,
		Episode: func(n int) { told = append(told, n) },
	})
	if err != nil {
		t.Error(err)
	}
	if n := len(told); n == 0 || told[0] != first || told[n-1] != first+n-1 || n < len(list) {
		t.Errorf("told of the episodes %v, and had %d from %d on", told, len(list), first)
	}
	if left := f.activeFaults(); left != nil {
		t.Errorf("after the run there is still: %v", left)
	}
	return list
}

func killing(t *testing.T, n int) Step {
	return Step{At: 5 * s, For: 2 * s, Fault: must(t, "kill(leader)"), Episodes: n, Recover: 10 * s, Rest: s}
}

// TestEpisodesWaitForRecovery has a cluster that is healthy again 1.23 s after
// each healing.
func TestEpisodesWaitForRecovery(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := killing(t, 30)
		var healed time.Time
		list := runEpisodes(t, t.Context(), f, step, 0, healthy(func() bool {
			if f.activeFaults() != nil {
				t.Error("the health was checked while a fault was active")
			}
			if time.Since(healed) > 30*s/10 { // the first poll follows healing immediately
				healed = time.Now()
			}
			return time.Since(healed) >= 1230*time.Millisecond
		}))
		if len(list) != 30 {
			t.Fatalf("%d episodes, want 30", len(list))
		}
		want := step.At + step.Phase(7, 0, 0)
		for n, v := range list {
			if v.Start != want || v.End != want+2*s || v.Evidence == "" {
				t.Errorf("episode %d: %+v, want it from %v for 2s", n, v, want)
			}
			// Health is polled every 50 ms.
			if took := v.Recovered - v.End; took != 1250*time.Millisecond {
				t.Errorf("episode %d: recovered %v after healing, want 1.25s", n, took)
			}
			want = v.Recovered + s + step.Phase(7, 0, n+1)
		}
	})
}

// Of 1000 random delays in [0, 1 s), each 100 ms bin should get 100 ± 10 (binomial). The test allows
// five standard deviations.
func TestPhasesAreUniform(t *testing.T) {
	step := killing(t, 1000)
	var tenths [10]int
	for n := range 1000 {
		tenths[step.Phase(1, 0, n)*10/step.Rest]++
	}
	for i, n := range tenths {
		if n < 50 || n > 150 {
			t.Errorf("tenth %d of the range has %d of 1000 phases: %v", i, n, tenths)
		}
	}
	if step.Phase(1, 0, 3) == step.Phase(2, 0, 3) || step.Phase(1, 0, 3) == step.Phase(1, 0, 4) {
		t.Error("phases of another seed, or of another episode, are the same")
	}
}

// Recovery times shift the injections, but do not change their random delays.
func TestPhasesAreTheSameForEverySystem(t *testing.T) {
	phases := func(delay time.Duration, nodes int) (list []time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(nodes)
			asked := time.Now()
			last := 4 * s
			for _, v := range runEpisodes(t, t.Context(), f, killing(t, 12), 0, healthy(func() bool {
				if time.Since(asked) > s {
					asked = time.Now()
				}
				return time.Since(asked) >= delay
			})) {
				list = append(list, v.Start-last-s)
				last = v.Recovered
			}
		})
		return list
	}
	fast, slow := phases(0, 3), phases(700*time.Millisecond, 5)
	if len(fast) != 12 || !slices.Equal(fast, slow) {
		t.Errorf("phases of two systems:\n%v\n%v", fast, slow)
	}
}

// The third episode does not recover. Another trial runs the rest, starting with the delay of the
// fourth.
func TestNoRecoveryEndsTheEpisodes(t *testing.T) {
	step := killing(t, 5)
	bubble(t, 3, func(t *testing.T, f *fake) {
		list := runEpisodes(t, t.Context(), f, step, 0, healthy(func() bool { return f.counts["restart n1"] < 3 }))
		if len(list) != 3 {
			t.Fatalf("%d episodes, want 3: %+v", len(list), list)
		}
		if last := list[2]; last.Recovered != 0 || list[1].Recovered == 0 {
			t.Errorf("the last: %+v", last)
		}
		if waited := time.Since(f.base) - list[2].End; waited != step.Recover {
			t.Errorf("recovery was waited for for %v, want %v", waited, step.Recover)
		}
	})
	bubble(t, 3, func(t *testing.T, f *fake) {
		list := runEpisodes(t, t.Context(), f, step, 3, healthy(func() bool { return true }))
		if len(list) != 2 || list[0].Start != step.At+step.Phase(7, 0, 3) {
			t.Errorf("the other two: %+v, want the first at %v", list, step.At+step.Phase(7, 0, 3))
		}
	})
}

// Cancellation heals everything at once, and an unsupported fault yields a single n/a interval.
func TestEpisodesEndEarly(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		ctx, cancel := context.WithTimeout(t.Context(), 15*s)
		defer cancel()
		list := runEpisodes(t, ctx, f, killing(t, 1000), 0, healthy(func() bool { return true }))
		if n := len(list); n == 0 || n > 4 || time.Since(f.base) != 15*s {
			t.Errorf("%d episodes in %v", n, time.Since(f.base))
		}
	})
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.caps = CanLink
		list := runEpisodes(t, t.Context(), f, killing(t, 1000), 0, healthy(func() bool { return true }))
		if len(list) != 1 || list[0].NA == "" {
			t.Errorf("got %+v, want one that is n/a", list)
		}
	})
}

// An episode that might not finish within the measured period does not start. Here an episode takes at
// most 14.1 s, and the first starts before 6 s.
func TestShorterPeriod(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		list, err := Run(t.Context(), Config{
			Cluster: f, Base: f.base, Steps: []Step{killing(t, 30)}, Duration: 30 * s, Seed: 7, Health: healthy(func() bool { return true }),
		})
		if n := len(list); err != nil || n < 3 || n > 4 || list[n-1].Start > 30*s-14100*time.Millisecond {
			t.Errorf("%d episodes: %+v, %v", n, list, err)
		}
	})
}

func TestEpisodeProblems(t *testing.T) {
	messages := golden.Open(t)
	good := killing(t, 30)
	for _, c := range []struct {
		name   string
		change func(*Step)
		field  string // of the first problem
	}{
		{"valid", func(*Step) {}, ""},
		{"negative episodes", func(s *Step) { s.Episodes = -1 }, "episodes"},
		{"too many episodes", func(s *Step) { s.Episodes = 10_001 }, "episodes"},
		{"with every", func(s *Step) { s.Every = 20 * time.Second }, "every"},
		{"short jitter", func(s *Step) { s.Jitter = time.Second }, ""},
		{"long jitter", func(s *Step) { s.Jitter = 300 * time.Second }, "episodes"},
		{"no recovery timeout", func(s *Step) { s.Recover = 0 }, "recover"},
		{"negative rest", func(s *Step) { s.Rest = -s.Rest }, "rest"},
		{"after a day", func(s *Step) { s.At = 25 * time.Hour }, "at"},
		{"near the end", func(s *Step) { s.At = 590 * time.Second }, "episodes"},
	} {
		step := good
		c.change(&step)
		problems := step.Problems(10 * time.Minute)
		checkProblems(t, messages, c.name, problems[:min(1, len(problems))], c.field)
	}
	if list := good.Problems(good.Longest()); list != nil {
		t.Errorf("in the longest period: %v", list)
	}
	other := Step{At: s, For: s, Fault: good.Fault}
	_, err := Run(t.Context(), Config{Cluster: newFake(3), Base: time.Now(), Steps: []Step{good, other}, Duration: good.Longest(), Health: healthy(nil)})
	messages.Error(t, "beside another step", err)
	_, err = Run(t.Context(), Config{Cluster: newFake(3), Base: time.Now(), Steps: []Step{good}, Duration: good.Longest()})
	golden.Error(t, messages, "without Health", err, "Health")
}

func TestJitterSpreadsEpisodes(t *testing.T) {
	step, longest := Step{Rest: time.Second, Jitter: 10 * time.Second}, time.Duration(0)
	for seed := range uint64(100) {
		longest = max(longest, step.Phase(seed, 0, 0))
	}
	if longest < 9*time.Second || longest >= step.Jitter {
		t.Errorf("the longest of 100 delays is %v, want nearly %v", longest, step.Jitter)
	}
}
