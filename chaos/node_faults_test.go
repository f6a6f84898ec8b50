package chaos

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// failing makes an action on a node fail the given number of times, starting with call n.
func failing(key string, n, times int) func(what, node string, k int) error {
	return func(what, node string, k int) error {
		if what+" "+node == key && k >= n && k < n+times {
			return errors.New("boom")
		}
		return nil
	}
}

// Errors during restart, disk and clock faults are reported, no fault stays active, and the trial
// continues.
func TestNodeFaults(t *testing.T) {
	messages := golden.Open(t)
	const ever = 1000
	for _, c := range []struct {
		fault    string
		fail     func(what, node string, k int) error
		evidence string // the values in the Evidence of the fault's interval
		err      string // the values in its Error
		unhealed bool   // Run returns an error
	}{
		{fault: "restart(rolling, 3s)", evidence: "2 3 n1 n2 3.00"},
		{fault: "restart({n1, n2}, 30s)", evidence: "2 n1 n2 4.00"},
		{fault: "restart({n1, n2})", fail: failing("kill n2", 0, 1), err: "n2 boom"},
		{
			fault: "restart(rolling, 1s)", fail: failing("kill n2", 0, ever),
			evidence: "1 3 n1 1.00", err: "n2 boom",
		},
		{fault: "restart(rolling, 1s)", fail: failing("restart n1", 0, 1), evidence: "1 3 n1"},
		{fault: "restart(rolling, 1s)", fail: failing("restart n1", 0, 2), err: "n1 boom"},
		{fault: "restart(rolling, 1s)", fail: failing("restart n1", 0, 3), err: "n1 boom", unhealed: true},
		{fault: "restart(rolling, 3s, graceful)", evidence: "2 3 n1 n2 3.00"},
		{fault: "crash({n1, n2})", evidence: "n1 4.00 n2"},
		{fault: "crash({n1, n2})", fail: failing("kill n2", 0, 1), err: "n2 boom"},
		{fault: "stop(n1) + kill(n1)", evidence: "n1 4.00"},
		{fault: "pause({n1, n2})", evidence: "n1 4.00 n2"},
		{fault: "pause({n1, n2})", fail: failing("pause n2", 0, 1), err: "n2 boom"},
		{fault: "pause(n1)", fail: failing("resume n1", 0, ever), err: "n1 boom", unhealed: true},
		{fault: "crash-loop({n1, n2}, 30s)", evidence: "n1 1 4.00 n2"},
		{fault: "crash-loop({n1, n2}, 1s)", fail: failing("kill n2", 0, 1), err: "n2 boom"},
		{
			fault: "crash-loop(n1, 900ms)", fail: failing("restart n1", 1, 2),
			evidence: "n1 3 4.00 2",
		},
		{fault: "crash-loop(n1, 3s)", fail: failing("restart n1", 1, ever), err: "n1 boom", unhealed: true},
		{fault: "io-error({n1, n2})", fail: failing("inject n2", 0, 1), err: "n2 boom"},
		{fault: "io-error(n1)", fail: failing("restart n1", 0, 1), err: "n1 boom"},
		{fault: "torn-write(n1)", fail: failing("restart n1", 0, ever), err: "n1 boom", unhealed: true},
		{
			fault:    "kill(n1) + io-error({n1, n2})",
			evidence: "n1 4.00 n2 1",
		},
		{
			fault:    "io-error(n1) + kill(n1)",
			evidence: "n1 1 4.00",
		},
		{
			fault:    "crash-loop(n1, 1s) + disk-full(n1)", // the node stays down after the first crash
			evidence: "",
		},
		{fault: "skew({n1, n2}, 1s)", fail: failing("inject n2", 0, 1), err: "n2 boom"},
		{
			fault: "strobe(n1, 1s, 1s)", fail: failing("inject n1", 1, 1), err: "n1 boom",
			evidence: "n1 1,000 1s 2 4.00",
		},
	} {
		t.Run(c.fault, func(t *testing.T) {
			name := t.Name()
			bubble(t, 3, func(t *testing.T, f *fake) {
				f.fail = c.fail
				list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Duration: 60 * s, Seed: 1, Steps: []Step{
					{At: s, For: 4 * s, Fault: must(t, c.fault)},
					{At: 9 * s, For: s, Fault: must(t, "one-way(n1 -> n2)")},
				}})
				golden.ErrorIf(t, messages, name+": error of the run", err, c.unhealed)
				if left := f.activeFaults(); !c.unhealed && left != nil {
					t.Errorf("after the run there is still: %q", left)
				}
				checkText(t, messages, name, list[0].Evidence, c.evidence)
				checkText(t, messages, name+": error", list[0].Error, c.err)
				if v := list[1]; v.Error != "" || v.Evidence == "" {
					t.Errorf("the trial does not go on: %+v", v)
				}
			})
		})
	}
}

// A node that hit no disk error is not restarted, and a disk fault keeps a stopped node down until it is
// healed.
func TestDiskFaultOnStoppedNode(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		list := run(t, f, t.Context(),
			Step{At: 1 * s, For: 4 * s, Fault: must(t, "kill(n1)")},
			Step{At: 2 * s, For: 5 * s, Fault: must(t, "io-error(n1)")})
		golden.Check(t, messages, "evidence", list[0].Evidence, "n1 4.00")
		if v := list[0]; v.Error != "" {
			t.Errorf("%+v", v)
		}
		if v := list[1]; v.Evidence != "" || v.Error != "" {
			t.Errorf("%+v", v)
		}
		if log := strings.Join(f.log, ", "); log != "1s kill n1, 2s inject n1, 7s heal n1, 7s restart n1" {
			t.Error(log)
		}
	})
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.silent = true
		list := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, "io-error(n1) + torn-write(n2)")})
		if v := list[0]; v.Evidence != "" || v.Error != "" || f.counts["kill n1"]+f.counts["restart n1"] > 0 {
			t.Errorf("%+v, log %q", v, f.log)
		}
	})
}

// The restart of a server waits for it while a majority seems to be running, so all dead nodes are stopped first.
func TestDeadNodesAreStoppedBeforeAnyRestarts(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, "io-error(all)")})
		if log := strings.Join(f.log, ", "); strings.Count(log, "restart") != 3 || strings.LastIndex(log, "kill") > strings.Index(log, "restart") {
			t.Error(log)
		}
	})
}

// Cancellation stops the faults' workers, and a worker that hangs blocks nothing.
func TestWorkersAreStopped(t *testing.T) {
	messages := golden.Open(t)
	for _, fault := range []string{"crash-loop(n1, 1s)", "restart(rolling, 1s)", "strobe(all, 1s, 1s)"} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
			defer cancel()
			list := run(t, f, ctx, Step{At: s, For: 40 * s, Fault: must(t, fault)})
			if v := list[0]; v.End != 2500*time.Millisecond || v.Error != "" || v.Evidence == "" {
				t.Errorf("%+v", v)
			}
		})
	}
	bubble(t, 1, func(t *testing.T, f *fake) {
		f.slow = 45 * s // longer than healing may take
		list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Duration: 90 * s, Steps: []Step{
			{At: s, For: 10 * s, Fault: must(t, "crash-loop(n1, 1s)")},
		}})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%+v, %v", list, err)
		}
		golden.Check(t, messages, "a restart that outlasts the healing", list[0].Error, "crash-loop n1")
	})
}

// The next node stops only when the previous one has caught up with its own earlier state and with the
// leader.
func TestRollingRestartWaits(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 2, func(t *testing.T, f *fake) {
		f.applied = map[string]uint64{"n1": 10, "n2": 7}
		f.killed = func(node string) {
			f.applied[node] = 0
			go func() {
				for _, step := range []struct {
					after   time.Duration
					applied uint64
				}{{2 * s, 6}, {s, 7}, {2 * s, 10}} {
					time.Sleep(step.after)
					f.mu.Lock()
					f.applied[node] = step.applied
					f.mu.Unlock()
				}
			}()
		}
		list := run(t, f, t.Context(), Step{At: s, For: 20 * s, Fault: must(t, "restart(rolling)")})
		if log := strings.Join(f.log, ", "); log != "1s kill n1, 1s restart n1, 6.005s kill n2, 6.005s restart n2" && log != "1s kill n1, 1s restart n1, 6s kill n2, 6s restart n2" {
			t.Error(log)
		}
		evidence := list[0].Evidence
		if !strings.Contains(evidence, "5.0") { // the next digit depends on the order of a poll and an update
			t.Errorf("%+v", list[0])
		}
		golden.Values(t, evidence, "2 n1 n2")
		messages.Check(t, "evidence", golden.Words(evidence))
	})
}

// Two faults affect one clock at the same time.
func TestClocksOverlap(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.at(3500*time.Millisecond, func() {
			if got := strings.Join(f.activeFaults(), ", "); got != "n1 clock skew 1s, n1 clock drift -90%" {
				t.Error(got)
			}
		})
		list := run(t, f, t.Context(),
			Step{At: 1 * s, For: 3 * s, Fault: must(t, "skew(n1, 1s)")},
			Step{At: 3 * s, For: 3 * s, Fault: must(t, "drift(n1, -90%)")})
		for _, v := range list {
			if v.Error != "" || v.Evidence == "" {
				t.Errorf("%+v", v)
			}
		}
	})
}
