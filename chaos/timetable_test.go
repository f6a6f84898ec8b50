package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/testbed/support/golden"
	"nines/testbed/support/property"
)

const (
	tenth  = 100 * time.Millisecond
	length = 4*tenth - 20*time.Millisecond // a fault's duration, chosen not to coincide with a phase
)

// TestTimetables checks the affected links in each phase, on four nodes with leader n1.
func TestTimetables(t *testing.T) {
	for _, c := range []struct {
		fault    string
		states   []string // the expected link states, sampled in the middle of every 100 ms
		evidence string
	}{
		{"constrained(n2, 200ms)", []string{
			"n1>n2 n2>n1", "n1>n2 n2>n1",
			"n1>n2 n1>n3 n1>n4 n2>n1 n3>n1 n3>n4 n4>n1 n4>n3",
		}, "1,840 messages dropped on 8 links (n2 | n1), in 2 phases"},
		{"flaky(n1 -> n2, 100ms)", []string{"n1>n2", "", "n1>n2", ""}, "200 messages dropped on 1 link (n1 -> n2), in 4 phases"},
		{"flaky(n1, 200ms)", []string{
			"n1>n2 n1>n3 n1>n4 n2>n1 n3>n1 n4>n1", "n1>n2 n1>n3 n1>n4 n2>n1 n3>n1 n4>n1", "",
		}, "1,200 messages dropped on 6 links (n1), in 4 phases"},
		{"swizzle(n3, 100ms)", []string{
			"n1>n3 n2>n3 n3>n1 n3>n2 n3>n4 n4>n3", "", "n1>n3 n2>n3 n3>n1 n3>n2 n3>n4 n4>n3", "",
		}, "1,200 messages delayed on 6 links (n3), in 4 phases"},
		{"reset(n1 -> n2, 160ms)", []string{"n1>n2", "n1>n2", "n1>n2", "n1>n2"}, "380 messages dropped on 1 link (n1 -> n2), in 3 phases"},
	} {
		bubble(t, 4, func(t *testing.T, f *fake) {
			for i, want := range c.states {
				f.at(s+time.Duration(i)*tenth+tenth/2, func() {
					var got []string
					for _, w := range f.faultyLinks("") {
						got = append(got, f.names[w.from]+">"+f.names[w.to])
					}
					if strings.Join(got, " ") != want {
						t.Errorf("%s, tenth %d: %q, want %q", c.fault, i, got, want)
					}
				})
			}
			v := run(t, f, t.Context(), Step{At: s, For: length, Fault: must(t, c.fault)})[0]
			if v.Evidence != c.evidence || v.Error != "" || v.End != s+length {
				t.Errorf("%s: %+v, want %q", c.fault, v, c.evidence)
			}
			before := len(f.log)
			time.Sleep(10 * s)
			if len(f.log) != before {
				t.Errorf("%s goes on after it was healed: %q", c.fault, f.log[before:])
			}
		})
	}
}

// In each round, all nodes are clogged one by one and unclogged in another order. A link is clogged
// exactly while one of its ends is.
func TestSwizzlePhases(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(2, 6).Draw(t, "nodes")
		k := rapid.IntRange(1, n).Draw(t, "hit")
		f := mustSimple(t, "swizzle(all, 1s)")
		seed := rapid.Uint64().Draw(t, "seed")
		next := swizzlePhases(rand.New(rand.NewPCG(seed, 0)), f, [][]int{identityPerm(k)}, n)
		blocked := make(map[link]bool)
		for round := range 3 {
			var downs, ups []int
			clogged := make([]bool, n)
			for i := range 2 * k {
				after, turn, ok := next()
				if want := f.amount.d; !ok || after != want && !(round == 0 && i == 0 && after == 0) {
					t.Fatalf("turn %d of round %d after %v, %t", i, round, after, ok)
				}
				for _, w := range turn.inject {
					if blocked[w] {
						t.Fatalf("%v is clogged twice", w)
					}
					blocked[w] = true
				}
				for _, w := range turn.heal {
					if !blocked[w] {
						t.Fatalf("%v is unclogged, and was not clogged", w)
					}
					delete(blocked, w)
				}
				for node := range k { // find the node whose state changed
					whole := len(linksWhere(n, func(a, b int) bool { return (a == node || b == node) && blocked[link{a, b}] })) == 2*(n-1)
					others := slices.Contains(clogged[:node], true) || slices.Contains(clogged[node+1:], true)
					if whole == clogged[node] || whole && others && i >= k {
						continue
					}
					if clogged[node] = whole; whole {
						downs = append(downs, node)
					} else {
						ups = append(ups, node)
					}
				}
			}
			if len(blocked) > 0 {
				t.Fatalf("after round %d %v is clogged", round, blocked)
			}
			if n > k && (len(downs) != k || len(ups) != k || k > 1 && slices.Equal(downs, ups)) {
				t.Fatalf("round %d clogs %v and unclogs %v", round, downs, ups)
			}
		}
	})
}

func mustSimple(t *rapid.T, text string) *fault {
	f, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return f.(*fault)
}

// Each link starts down, and keeps each state for a time within the jitter.
func TestFlakyPhases(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(2, 5).Draw(t, "nodes")
		f := mustSimple(t, rapid.SampledFrom([]string{"flaky(n1, 50ms ± 50ms)", "flaky(n1 -> rest, 50ms ± 20ms)", "flaky(n1, 50ms)"}).Draw(t, "fault"))
		on := [][]int{{0}, identityPerm(n)[1:]}[:len(f.on)]
		next := flakyPhases(rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0)), f, on, n)
		now, since, down := time.Duration(0), make(map[link]time.Duration), make(map[link]bool)
		for i := range 60 {
			after, turn, ok := next()
			now += after
			if !ok || after < 0 || i > 0 && len(turn.inject) > 0 == (len(turn.heal) > 0) {
				t.Fatalf("turn %d: after %v, %+v", i, after, turn)
			}
			for _, w := range slices.Concat(turn.inject, turn.heal) {
				stayed := now - since[w]
				if lo := max(f.amount.d-f.amount.jitter, minPhase); i > 0 && (stayed < lo || stayed > f.amount.d+f.amount.jitter) {
					t.Fatalf("%v stayed %v", w, stayed)
				}
				if down[w] == slices.Contains(turn.inject, w) {
					t.Fatalf("turn %d: %v is %t already", i, w, down[w])
				}
				since[w], down[w] = now, !down[w]
			}
		}
		if want := len(linksAsWritten(f, on, n)); len(down) != want {
			t.Fatalf("%d wires change, want %d", len(down), want)
		}
	})
}

// An error in a later phase is reported at healing, and all links are healed.
func TestPhaseFails(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.fail = func(what, node string, n int) error {
			if what+" "+node == "inject n1>n2" && n == 1 {
				return errors.New("boom")
			}
			return nil
		}
		v := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, "flaky(n1, 100ms)")})[0]
		golden.Check(t, messages, "a later phase", v.Error, "flaky n1 n2 boom")
	})
	bubble(t, 3, func(t *testing.T, f *fake) { // an error in the first phase leaves nothing active
		f.fail = func(what, node string, _ int) error {
			if what+" "+node == "inject n2>n1" {
				return errors.New("boom")
			}
			return nil
		}
		v := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, "swizzle(n1, 100ms)")})[0]
		golden.Check(t, messages, "the first phase", v.Error, "swizzle n2 n1 boom")
	})
}

// Healing times out, and can be retried.
func TestPhaseHangs(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		open := make(chan struct{})
		f.fail = func(_, _ string, n int) error {
			if n > 0 {
				f.mu.Unlock()
				<-open
				f.mu.Lock()
			}
			return nil
		}
		in, err := must(t, "flaky(n1 -> n2, 100ms)").Inject(t.Context(), Target{Cluster: f, Rand: stream(1, 2, 3)})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(s)
		ctx, cancel := context.WithTimeout(t.Context(), s)
		defer cancel()
		if err := in.Heal(ctx); !errors.Is(err, errPhaseStuck) || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("healing while a turn hangs: %v", err)
		}
		close(open)
		if err := in.Heal(t.Context()); err != nil || in.Evidence() == "" {
			t.Errorf("healing again: %v, evidence %q", err, in.Evidence())
		}
		if left := f.activeFaults(); left != nil {
			t.Errorf("left: %v", left)
		}
	})
}

// The same step of the same schedule changes phase at the same times, whichever node is the leader.
func TestTimetablesAreSeeded(t *testing.T) {
	for _, text := range []string{"flaky(all, 100ms ± 90ms)", "swizzle(all, 100ms)"} {
		var logs []string
		for _, leads := range []string{"n1", "n3"} {
			bubble(t, 4, func(t *testing.T, f *fake) {
				f.terms = map[string]uint64{leads: 1}
				run(t, f, t.Context(), Step{At: s, For: 2 * s, Fault: must(t, text)})
				logs = append(logs, fmt.Sprint(f.log))
			})
		}
		if logs[0] != logs[1] {
			t.Errorf("%s:\n%s\ndiffers from\n%s", text, logs[0], logs[1])
		}
	}
}

// A fault must last until its timetable's first change.
func TestTooShort(t *testing.T) {
	messages := golden.Open(t)
	for text, field := range map[string]string{
		"constrained(follower, 1s)":                                   "for",
		"kill(n1) + flaky(all, 1s ± 500ms)":                           "for",
		"at(elected, swizzle(all, 2s))":                               "for",
		"reset(all, 999ms)":                                           "",
		"restart(rolling) + at(ready, swizzle(all, 2s))":              "for",
		"restart(rolling) + at(ready, swizzle(all, 100ms) for 900ms)": "",
		"reset(all)": "",
	} {
		problems := Step{At: s, For: s, Fault: must(t, text)}.Problems(60 * s)
		checkProblems(t, messages, text, problems, field)
	}
	_, err := Parse("restart(rolling) + at(ready, swizzle(all, 500ms) for 400ms)")
	messages.Error(t, "a trigger's own duration", err)
}
