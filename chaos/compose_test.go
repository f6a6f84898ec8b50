package chaos

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// TestSequence checks that each part is healed before the next is injected, and resolves its targets
// when it starts.
func TestSequence(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.killed = func(node string) {
			delete(f.terms, node)
			f.terms["n2"] = 2
		}
		list := run(t, f, t.Context(), Step{At: s, For: 5 * s, Fault: must(t, "kill(leader) for 3s, slow-sync(leader, 1ms), kill(n3) + slow-sync(n1, 1ms)")})
		want := []string{
			"1s kill n1", "4s restart n1",
			"4s inject n2", "5s heal n2",
			"5s kill n3", "5s inject n1", "6s heal n1", "6s restart n3",
		}
		if fmt.Sprint(f.log) != fmt.Sprint(want) {
			t.Errorf("got %q\nwant %q", f.log, want)
		}
		v := list[0]
		if v.Start != s || v.Injected != s || v.HealFrom != 6*s || v.End != 6*s || v.Error != "" || fmt.Sprint(v.Nodes, v.Down) != "[n1 n2 n3] []" {
			t.Errorf("%+v", v)
		}
		golden.Check(t, messages, "evidence", v.Evidence, "n1 3.00 1,000 1ms n3 1.00")
	})
}

// A stage ends with an election or with its share of the time, and leaves what it does not use to later ones.
func TestStageUntilNewLeader(t *testing.T) {
	for text, want := range map[string]string{
		"kill(leader) until new-leader":                                        "[1s kill n1 1.2s restart n1]",
		"kill(leader) until 500ms after new-leader, kill(leader)":              "[1s kill n1 1.7s restart n1 1.7s kill n2 2s restart n2]",
		"kill(leader) until new-leader, kill(n3) for 300ms":                    "[1s kill n1 1.2s restart n1 1.2s kill n3 1.5s restart n3]",
		"kill(n3) until 400ms after new-leader, kill(leader) until new-leader": "[1s kill n3 1.7s restart n3 1.7s kill n1 1.9s restart n1]",
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.killed = func(node string) {
				if delete(f.terms, node); node == "n1" {
					time.AfterFunc(199*time.Millisecond, func() {
						f.mu.Lock()
						defer f.mu.Unlock()
						f.terms["n2"] = 2
					})
				}
			}
			fault := must(t, text)
			v := run(t, f, t.Context(), Step{At: s, For: s, Fault: fault})[0]
			if got := fmt.Sprint(f.log); got != want || fault.String() != text || v.Error != "" || fmt.Sprint(v.Leaders) != "[n1]" {
				t.Errorf("%s: got %s, want %s: %+v", text, got, want, v)
			}
		})
	}
}

func TestBadUntil(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{"kill(n1) until", "kill(n1) until elected", "kill(n1) until 1s", "kill(n1) until 0s after new-leader"} {
		_, err := Parse(text)
		messages.Error(t, text, err)
	}
}

// A sequence has no evidence if one of its parts had no effect.
func TestSequenceNeedsAllItsEvidence(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.silent = true
		list := run(t, f, t.Context(), Step{At: s, For: 2 * s, Fault: must(t, "kill(n1), isolate(n2)")})
		if v := list[0]; v.Evidence != "" || v.Error != "" {
			t.Errorf("%+v", v)
		}
	})
}

// In a repeated sequence, the random choices of one part do not depend on another.
func TestSequenceRepeats(t *testing.T) {
	var picks [2]string
	for i, text := range []string{"kill(follower), kill(any)", "slow-sync(all, 1ms), kill(any)"} {
		bubble(t, 5, func(t *testing.T, f *fake) {
			for _, v := range run(t, f, t.Context(), Step{At: s, Every: 4 * s, For: 2 * s, Fault: must(t, text)}) {
				if v.Evidence == "" || v.Error != "" || v.End-v.Start != 2*s {
					t.Errorf("%+v", v)
				}
			}
			for _, line := range f.log {
				at, kill, _ := strings.Cut(line, " kill ")
				if d, _ := time.ParseDuration(at); kill != "" && (d-2*s)%(4*s) == 0 {
					picks[i] += line + "\n"
				}
			}
		})
	}
	if picks[0] != picks[1] || strings.Count(picks[0], "\n") != 15 {
		t.Errorf("%s\nand\n%s", picks[0], picks[1])
	}
}

func TestSequenceInEpisodes(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := Step{At: s, For: 2 * s, Fault: must(t, "kill(any), one-of(isolate(n1), loss(n1, 5%))"), Episodes: 5, Recover: 5 * s, Rest: s}
		list := runEpisodes(t, t.Context(), f, step, 0, healthy(func() bool { return f.activeFaults() == nil }))
		for _, v := range list {
			if v.Evidence == "" || v.Recovered != v.End || v.Picked == "" {
				t.Errorf("%+v", v)
			}
		}
		if len(list) != 5 {
			t.Errorf("%d episodes", len(list))
		}
	})
}

// TestSequenceFails covers errors in the second part and between the parts.
func TestSequenceFails(t *testing.T) {
	for _, c := range []struct{ failing, want string }{
		{"inject n2", "injection: slow-sync(n2, 1ms): slow-sync n2: boom"},
		{"restart n1", "healing: restart n1: boom"},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.fail = func(what, node string, n int) error {
				if what+" "+node == c.failing && n == 0 {
					return errors.New("boom")
				}
				return nil
			}
			list := run(t, f, t.Context(), Step{At: s, For: 2 * s, Fault: must(t, "kill(n1), slow-sync(n2, 1ms)")})
			if v := list[0]; v.Error != c.want || v.Evidence != "" || v.End != 2*s {
				t.Errorf("%+v, want %q", v, c.want)
			}
		})
	}
}

// After cancellation, no further part starts.
func TestSequenceInterrupted(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*s/2)
		defer cancel()
		list := run(t, f, ctx, Step{At: s, For: 2 * s, Fault: must(t, "kill(n1), kill(n2)")})
		if v := list[0]; v.Evidence != "" || v.End != 3*s/2 || len(f.log) != 2 {
			t.Errorf("%+v, %q", v, f.log)
		}
	})
}

func TestSequenceProblems(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		fault   string
		lasts   time.Duration
		refused bool
	}{
		{"kill(n1), kill(n2)", s, false},
		{"kill(n1) for 1s, kill(n2) for 1s", 2 * s, false},
		{"kill(n1) for 1s, kill(n2) for 1s", 3 * s, true},
		{"kill(n1) for 1s, kill(n2)", s, true},
		{"kill(n1), kill(n2), kill(n1) for 5s", s, true},
		{"kill(n1) for 2000000h, kill(n1) for 2000000h", s, true},
	} {
		problems := Step{At: s, For: c.lasts, Fault: must(t, c.fault)}.Problems(60 * s)
		field := ""
		if c.refused {
			field = "for"
		}
		checkProblems(t, messages, fmt.Sprintf("%s within %v", c.fault, c.lasts), problems, field)
	}
}

// The parts' durations add up to the step's duration.
func TestSequenceDurations(t *testing.T) {
	got := must(t, "kill(n1), kill(n2) for 1s, kill(n3), kill(n1)").(sequence).durations(2 * s)
	if want := "[333.333333ms 1s 333.333333ms 333.333334ms]"; fmt.Sprint(got) != want {
		t.Errorf("%v, want %s", got, want)
	}
}

// TestOneOf checks that the seed picks the same alternative for every system that supports it, and that
// the interval records the choice.
func TestOneOf(t *testing.T) {
	messages := golden.Open(t)
	picks := func(caps Caps) (list []string) {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.caps = caps
			for _, v := range run(t, f, t.Context(), Step{At: s, Every: 2 * s, For: s, Fault: must(t, "one-of(kill(any), isolate(n1), slow-sync(n1, 1ms))")}) {
				if v.NA != "" || v.Error != "" || v.Evidence == "" {
					t.Errorf("%+v", v)
				}
				list = append(list, v.Picked+fmt.Sprint(v.Nodes))
			}
		})
		return list
	}
	all, some := picks(CanKill|CanLink|CanDisk), picks(CanKill|CanDisk)
	seen := make(map[string]int)
	for i, p := range all {
		seen[p]++
		switch isolated := strings.HasPrefix(p, "isolate"); {
		case isolated && strings.HasPrefix(some[i], "isolate"):
			t.Errorf("%s without links", some[i])
		case !isolated && some[i] != p:
			t.Errorf("one system got %s, the other %s", p, some[i])
		}
	}
	if len(seen) != 5 || len(all) != 30 {
		t.Errorf("of %d injections: %v", len(all), seen)
	}
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.caps = CanKill
		list := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, "one-of(isolate(n1), slow-sync(n1, 1ms))")},
			Step{At: s, For: s, Fault: must(t, "kill(n1), isolate(n1)")})
		golden.Check(t, messages, "one-of", list[0].NA, "isolate(n1) slow-sync(n1,")
		golden.Check(t, messages, "sequence", list[1].NA, "isolate(n1)")
	})
}
