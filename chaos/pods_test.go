package chaos

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// slowPods is a cluster whose pods take some time to be replaced, and that postpones faults at first.
type slowPods struct {
	*fake
	takes, allowedFrom time.Duration
}

type postponed struct{ error }

func (postponed) Postpone() bool { return true }

func (c slowPods) Replace(ctx context.Context, how Replacement, nodes []string) (func(context.Context) (string, error), error) {
	if time.Since(c.base) < c.allowedFrom {
		return nil, postponed{errors.New("the budget is used up")}
	}
	done := time.Now().Add(c.takes)
	settled, err := c.fake.Replace(ctx, how, nodes)
	return func(ctx context.Context) (string, error) {
		if !sleep(ctx, time.Until(done)) {
			return "", context.Cause(ctx)
		}
		return settled(ctx)
	}, err
}

// podEpisodes runs episodes of a fault on a cluster that serves all the time.
func podEpisodes(ctx context.Context, t *testing.T, c bench.Cluster, base time.Time, fault string, n int) ([]bench.Interval, time.Duration, error) {
	step := Step{At: 4 * s, For: 70 * s, Hold: 5 * s, Recover: 40 * s, Rest: 2 * s, Episodes: n, Fault: must(t, fault)}
	list, err := Run(ctx, Config{
		Cluster: c, Base: base, Steps: []Step{step}, Duration: step.Longest(), Health: healthy(func() bool { return true }),
		Serves: func(time.Duration, []string) bool { return true },
	})
	return list, step.Longest(), err
}

// A replacement that takes minutes lies within the measured period, and the next episode waits for it.
func TestSlowReplacement(t *testing.T) {
	for fault, activeFor := range map[string]time.Duration{"rollout()": 180 * s, "delete-pod(leader)": 180 * s, "drain(leader)": 5 * s} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			list, period, err := podEpisodes(t.Context(), t, slowPods{fake: f, takes: 180 * s}, f.base, fault, 2)
			if err != nil || len(list) != 2 {
				t.Fatalf("%s: %+v, %v", fault, list, err)
			}
			for _, v := range list {
				if v.Error != "" || v.Evidence == "" || v.HealFrom-v.Start != activeFor || v.End-v.Start != 180*s || v.Recovered > period {
					t.Errorf("%s in a period of %v: %+v", fault, period, v)
				}
			}
		})
	}
}

func TestReplacementTimesOut(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		list, _, err := podEpisodes(t.Context(), t, slowPods{fake: f, takes: time.Hour}, f.base, "evict-pod(leader)", 2)
		if err == nil || len(list) != 1 || time.Since(f.base) > 17*time.Minute {
			t.Fatalf("after %v: %+v, %v", time.Since(f.base), list, err)
		}
		golden.Check(t, messages, "error", list[0].Error, "16m10s")
	})
}

func TestInterruptedReplacement(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		ctx, cancel := context.WithTimeout(t.Context(), 20*s)
		defer cancel()
		list, _, err := podEpisodes(ctx, t, slowPods{fake: f, takes: time.Hour}, f.base, "delete-pod(leader)", 2)
		if err != nil || len(f.log) != 1 || list[0].Evidence == "" || time.Since(f.base) != 20*s {
			t.Errorf("after %v: %q, %+v, %v", time.Since(f.base), f.log, list, err)
		}
		messages.Check(t, "evidence", list[0].Evidence)
	})
}

// The wait for a disruption budget is no part of the fault, whose target is chosen afterwards.
func TestPostponedFault(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		time.AfterFunc(30*s, func() {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.terms["n3"] = 2
		})
		list, _, err := podEpisodes(t.Context(), t, slowPods{fake: f, allowedFrom: 60 * s}, f.base, "drain(leader)", 1)
		if v := list[0]; err != nil || v.Error != "" || v.Start < 60*s || v.Injected != v.Start || !slices.Equal(v.Nodes, []string{"n3"}) {
			t.Errorf("%+v, %v", v, err)
		}
	})
}

// A postponed fault is not injected after the measured period, and the other parts of a composed fault
// are not repeated.
func TestPostponementEnds(t *testing.T) {
	for fault, want := range map[string]struct {
		ends    time.Duration
		actions int
	}{"delete-pod(leader)": {19 * s, 0}, "pause(follower) + delete-pod(leader)": {4 * s, 2}} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			steps := []Step{{At: 4 * s, For: s, Fault: must(t, fault)}}
			list, _ := Run(t.Context(), Config{Cluster: slowPods{fake: f, allowedFrom: time.Minute}, Base: f.base, Steps: steps, Duration: 20 * s})
			if v := list[0]; !strings.Contains(v.Error, "the budget is used up") || v.End != want.ends || len(f.log) != want.actions {
				t.Errorf("%s: %q, %+v", fault, f.log, v)
			}
		})
	}
}

// service is a cluster of one node in front of pods.
type service struct {
	*fake
	pods *fake
}

func (c service) Pods(context.Context) (bench.Cluster, error) { return c.pods, nil }

func TestTargetsArePods(t *testing.T) {
	bubble(t, 1, func(t *testing.T, f *fake) {
		pods := newFake(3)
		list, _, err := podEpisodes(t.Context(), t, service{f, pods}, f.base, "force-delete-pod(n3)", 1)
		if err != nil || list[0].NA != "" || len(f.log) != 0 || len(pods.log) != 1 || !strings.HasSuffix(pods.log[0], "force-delete-pod n3") {
			t.Errorf("service: %q; pods: %q; %+v, %v", f.log, pods.log, list, err)
		}
	})
}

// lateLinks is a cluster that takes 3 s to inject a network fault, which has no effect for the first 2.8 s.
type lateLinks struct{ *fake }

func (lateLinks) Distant() bool                   { return true }
func (lateLinks) Onset(since time.Time) time.Time { return since.Add(2800 * time.Millisecond) }

func (c lateLinks) HurtLink(from, to string, f LinkFault) (func() LinkHarm, error) {
	time.Sleep(3 * s)
	return c.fake.HurtLink(from, to, f)
}

func TestClockStartsAtOnset(t *testing.T) {
	for fault, start := range map[string]time.Duration{"isolate(leader)": 3800 * time.Millisecond, "isolate(leader) + kill(follower)": s} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			list, err := Run(t.Context(), Config{Cluster: lateLinks{f}, Base: f.base, Steps: []Step{{At: s, For: 2 * s, Fault: must(t, fault)}}, Duration: 12 * s})
			if v := list[0]; err != nil || v.Start != start || v.Injected != 4*s || v.HealFrom != 6*s {
				t.Errorf("%s: %+v, %v", fault, v, err)
			}
		})
	}
}

func TestReplacementsOf(t *testing.T) {
	got := ReplacementsOf(must(t, `one-of(evict-pod(leader), crash(n1) + delete-pod(n2)), mark("drain(n1)"), rollout()`))
	if want := []Replacement{Evicted, Deleted, RolledBy}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
