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

var prepared = Point{Name: "prepared", Node: "n3", Coordinator: "n2", Participants: []string{"n2", "n3"}, Txn: 17}

// The fault is armed at 5 s, injected the next time that a node reaches the failpoint, and healed
// Step.For after the injection.
func TestPoint(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ fault, middle, nodes, evidence string }{
		{"at(prepared, kill(coordinator))", "[n2 down]", "[n2]", "17 n3 n2 4.00"},
		{"at(prepared, kill(participant))", "[n3 down]", "[n3]", "17 n3 4.00"},
		{"at(prepared, kill(leader))", "[n2 down]", "[n2]", "17 n3 n2 4.00"},
		{"at(prepared, kill(coordinator) + slow-sync(rest, 1ms))", "[n1 sync 1ms n2 down n3 sync 1ms]", "[n2 n1 n3]",
			"17 n3 n2 4.00 8,000 2 1ms 8.00"},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.at(4*s, func() { f.reach(prepared) }) // ignored, because the fault is not armed yet
			f.at(6*s, func() { f.reach(Point{Name: "elected", Node: "n1"}) })
			f.at(7*s, func() { f.reach(prepared) })
			f.at(8*s, func() { f.reach(prepared) }) // ignored, because the fault was already injected
			f.at(9*s, func() {
				if got := fmt.Sprint(f.activeFaults()); got != c.middle {
					t.Errorf("%s, in the middle: %s, want %s", c.fault, got, c.middle)
				}
			})
			v := run(t, f, t.Context(), Step{At: 5 * s, For: 4 * s, Fault: must(t, c.fault)})[0]
			if v.Start != 7*s || v.Injected != 7*s || v.HealFrom != 11*s || v.End != 11*s {
				t.Errorf("%s: times: %+v", c.fault, v)
			}
			if fmt.Sprint(v.Nodes) != c.nodes || v.Error != "" || v.NA != "" {
				t.Errorf("%s: %+v\nwant nodes %s", c.fault, v, c.nodes)
			}
			checkText(t, messages, c.fault, v.Evidence, c.evidence)
		})
	}
}

// A failpoint that is not reached in time gives an error, and the fault is not injected later.
func TestPointNotReached(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.at(5*s+4*s+1, func() { f.reach(prepared) })
		v := run(t, f, t.Context(), Step{At: 5 * s, For: 4 * s, Fault: must(t, "at(prepared, kill(coordinator))")})[0]
		golden.Check(t, messages, "timeout", v.Error, "prepared 4s")
		if v.Evidence != "" || v.Nodes != nil || v.Start != 5*s || v.End != 9*s {
			t.Errorf("%+v", v)
		}
		time.Sleep(s)
		if log := strings.Join(f.log, ", "); log != "5s arm prepared" {
			t.Errorf("log: %s", log)
		}
	})
	bubble(t, 3, func(t *testing.T, f *fake) { // the trial ends while the fault waits for its failpoint
		ctx, cancel := context.WithCancel(t.Context())
		f.at(6*s, cancel)
		v := run(t, f, ctx, Step{At: 5 * s, For: 4 * s, Fault: must(t, "at(prepared, kill(coordinator))")})[0]
		golden.Check(t, messages, "canceled", v.Error, "prepared canceled")
		if v.End != 6*s || len(f.armed) > 0 {
			t.Errorf("%+v", v)
		}
	})
}

// TestPointFails covers errors in arming and in injection.
func TestPointFails(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ what, fault, values string }{
		{"arm", "at(prepared, kill(coordinator))", "prepared broken"},
		{"kill", "at(prepared, kill(coordinator))", "prepared 17 n3 n2 broken"},
		{"", "at(elected, kill(coordinator))", "elected 3 n1 coordinator"},
		{"", "at(elected, kill(participant))", "elected 3 n1 participant"},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.fail = func(what, _ string, _ int) error {
				if what == c.what {
					return errors.New("broken")
				}
				return nil
			}
			f.at(6*s, func() { f.reach(prepared); f.reach(Point{Name: "elected", Node: "n1", Txn: 3}) })
			v := run(t, f, t.Context(), Step{At: 5 * s, For: 4 * s, Fault: must(t, c.fault)})[0]
			time.Sleep(2 * s)
			if v.Evidence != "" {
				t.Errorf("%s: %+v", c.fault, v)
			}
			name := c.fault
			if c.what != "" {
				name += " with a failed " + c.what
			}
			golden.Check(t, messages, name, v.Error, c.values)
		})
	}
}

// A fault that leads to the failpoint does not wait for the fault that is armed there, and later steps
// keep their order.
func TestPointOrder(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.killed = func(node string) {
			if node == "n1" {
				f.at(s, func() { f.reach(Point{Name: "elected", Node: "n3", Coordinator: "n3"}) })
			}
		}
		run(t, f, t.Context(),
			Step{At: 1 * s, For: 2 * s, Fault: must(t, "at(elected, kill(leader))")},
			Step{At: 1 * s, For: 5 * s, Fault: must(t, "kill(n1)")},
			Step{At: 3 * s, For: 1 * s, Fault: must(t, "kill(n2)")})
		want := "1s arm elected, 1s kill n1, 2s kill n3, 4s restart n3, 4s kill n2, 5s restart n2, 6s restart n1"
		if got := strings.Join(f.log, ", "); got != want {
			t.Errorf(" got %s\nwant %s", got, want)
		}
	})
}

func TestPointNotApplicable(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		fault string
		caps  Caps
		name  string
	}{
		{"at(prepared, kill(coordinator))", CanKill, "without failpoints"},
		{"at(prepared, kill(coordinator))", CanPoint, "without kill"},
		{"at(voted, kill(coordinator))", ^Caps(0), "unknown failpoint"},
		{"at(prepared, kill(n4))", ^Caps(0), "unknown node"},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.caps = c.caps
			v := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, c.fault)})[0]
			if v.NA == "" || v.End != s || len(f.log) > 0 {
				t.Errorf("%s: %+v, log %q", c.fault, v, f.log)
			}
			messages.Check(t, c.name, v.NA)
		})
	}
}

// The wait for the failpoint counts toward the step's duration.
func TestPointTimes(t *testing.T) {
	messages := golden.Open(t)
	step := Step{At: 2 * s, For: 4 * s, Fault: must(t, "at(prepared, kill(all))")}
	if got := step.Problems(10 * s); got != nil {
		t.Errorf("in 10 s: %v", got)
	}
	checkProblems(t, messages, "in 9.9 s", step.Problems(9900*time.Millisecond), "for")
	step.Every = 5 * s
	if got := len(Expand([]Step{step}, 1, 15*s)); got != 2 {
		t.Errorf("%d injections in 15 s, want 2", got)
	}
}
