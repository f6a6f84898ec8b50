package chaos

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

func TestInjectionFails(t *testing.T) {
	boom := errors.New("boom")
	for _, c := range []struct{ fault, failing, want string }{
		{"kill(all)", "kill n3", "injection: kill n3: boom"},
		{"isolate(n1)", "inject n3>n1", "injection: isolate: link n3 -> n1: boom"},
		{"slow-sync(all, 1ms)", "inject n2", "injection: slow-sync n2: boom"},
		{"isolate(n1) + kill(n2)", "kill n2", "injection: kill n2: boom"},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.fail = func(what, node string, _ int) error {
				if what+" "+node == c.failing {
					return boom
				}
				return nil
			}
			list := run(t, f, t.Context(),
				Step{At: s, For: s, Fault: must(t, c.fault)},
				Step{At: 3 * s, For: s, Fault: must(t, "one-way(n1 -> n2)")})
			if v := list[0]; v.Error != c.want || v.Evidence != "" || v.End != s {
				t.Errorf("%+v, want %q", v, c.want)
			}
			if v := list[1]; v.Error != "" || v.Evidence == "" {
				t.Errorf("the trial does not go on: %+v", v)
			}
		})
	}
}

// Failed healing is retried at the end. If it fails again, Run returns the error.
func TestHealingFails(t *testing.T) {
	messages := golden.Open(t)
	for failures := range 3 {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.fail = func(what, node string, n int) error {
				if what == "restart" && node == "n2" && n < failures {
					return errors.New("no port")
				}
				return nil
			}
			list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Duration: 9 * s, Steps: []Step{
				{At: s, For: s, Fault: must(t, "kill(all)")},
			}})
			golden.ErrorIf(t, messages, "of the run", err, failures > 1)
			if bad := strings.HasSuffix(list[0].Error, "no port"); bad != (failures > 0) {
				t.Errorf("%d failures: %+v", failures, list)
			} else if bad {
				golden.Check(t, messages, "of the interval", list[0].Error, "n2")
			}
			if up := f.up["n1"] && f.up["n3"] && f.up["n2"] == (failures < 2); !up {
				t.Errorf("%d failures: up %v", failures, f.up)
			}
		})
	}
}

// A node that never restarts does not block Run.
func TestHealingHangs(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 1, func(t *testing.T, f *fake) {
		f.slow = time.Hour // Restart blocks until its context is canceled
		list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Duration: 9 * s, Steps: []Step{
			{At: s, For: s, Fault: must(t, "kill(all)")},
		}})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%+v, %v", list, err)
		}
		golden.Check(t, messages, "of the interval", list[0].Error, "n1")
	})
}

// Cancellation heals everything at once.
func TestCancel(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		ctx, cancel := context.WithTimeout(t.Context(), 7*s)
		defer cancel()
		list := run(t, f, ctx,
			Step{At: 5 * s, For: 40 * s, Fault: must(t, "kill(leader)")},
			Step{At: 6 * s, For: 40 * s, Fault: must(t, "isolate(n2)")},
			Step{At: 50 * s, For: s, Fault: must(t, "isolate(n2)")})
		if len(list) != 2 || list[0].End != 7*s || list[1].End != 7*s {
			t.Fatalf("%+v", list)
		}
		golden.Check(t, messages, "evidence", list[0].Evidence, "n1 2.00")
		if now := time.Since(f.base); now != 7*s {
			t.Errorf("Run returned after %v", now)
		}
	})
}

func TestConfigIsChecked(t *testing.T) {
	messages := golden.Open(t)
	f := newFake(1)
	kill := must(t, "kill(all)")
	for name, c := range map[string]Config{
		"no cluster":  {Base: f.base},
		"no base":     {Cluster: f},
		"no fault":    {Cluster: f, Base: f.base, Steps: []Step{{For: s}}},
		"no duration": {Cluster: f, Base: f.base, Duration: s, Steps: []Step{{Fault: kill}}},
	} {
		_, err := Run(t.Context(), c)
		messages.Error(t, name, err)
	}
}

// TestCaps checks the capabilities that CapsOf derives from the interfaces.
func TestCaps(t *testing.T) {
	messages := golden.Open(t)
	f := newFake(1)
	if got := CapsOf(f); got != f.caps {
		t.Errorf("a fake offers %v", got)
	}
	if got := CapsOf(uninspectable{f, f}); got != CanKill {
		t.Errorf("a deaf one offers %v", got)
	}
	f.caps = CanDisk | CanLink
	messages.Check(t, "capabilities", CapsOf(f).String())
	messages.Check(t, "none", Caps(0).String())
}
