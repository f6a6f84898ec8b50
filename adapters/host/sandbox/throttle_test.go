//go:build linux

package sandbox

import (
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/chaos"
	"nines/internal/testenv"
)

// busyScripts use all the CPU time that they can get.
var busyScripts = map[string]string{
	"loop":           `while :; do :; done`,
	"two processes":  `while :; do :; done & while :; do :; done`,
	"brief children": `while :; do (:); done`,
	"orphans":        `while :; do (sh -c : &); sh -c :; done`,
	"long children":  `while :; do (i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done); done`,
}

func throttle(t *testing.T, s *Site, node string, quota float64) (heal func() chaos.CPUUsage) {
	t.Helper()
	end, err := s.Throttle(node, quota)
	if err != nil {
		t.Fatal(err)
	}
	return func() chaos.CPUUsage {
		u, err := end()
		if err != nil {
			t.Error(err)
		}
		return u
	}
}

// nodeCPU reads the CPU time of a node from /proc, in ticks of 10 ms. It shares no count with the throttle.
func nodeCPU(t *testing.T, s *Site, node string) time.Duration {
	t.Helper()
	u, err := s.Usage(node)
	if err != nil {
		t.Fatal(err)
	}
	return u.CPU
}

// slack covers the ticks of /proc, and an overrun that has not been paid back yet.
const slack = 150 * time.Millisecond

// wantAtMost checks the bound that holds on a busy machine too, where a node may get less than its quota.
func wantAtMost(t *testing.T, what string, used, elapsed time.Duration, quota float64) {
	t.Helper()
	if allowed := time.Duration(quota*float64(elapsed)) + slack; used > allowed {
		t.Errorf("%s: %v of CPU time in %v, want at most %v", what, used, elapsed, allowed)
	}
}

// awaitCPUTime waits until a node has used more CPU time.
func awaitCPUTime(t *testing.T, s *Site, node string, more time.Duration) {
	t.Helper()
	want := nodeCPU(t, s, node) + more
	eventually(t, func() string {
		time.Sleep(50 * time.Millisecond)
		if got := nodeCPU(t, s, node); got < want {
			return fmt.Sprintf("%s has used %v of CPU time, want %v", node, got, want)
		}
		return ""
	})
}

// waitUntilStopped waits until a process that has word in its command line is stopped.
func waitUntilStopped(t *testing.T, word string) {
	t.Helper()
	eventually(t, func() string {
		for _, pid := range running(word) {
			if strings.Contains(read(fmt.Sprintf("/proc/%d/stat", pid)), ") T ") {
				return ""
			}
		}
		return "no process is stopped"
	})
}

func TestThrottleCountsEveryProcess(t *testing.T) {
	const quota = 0.1
	s := open(t, len(busyScripts))
	heal := make(map[string]func() chaos.CPUUsage)
	nodes := make(map[string]string)
	for name, script := range busyScripts {
		nodes[name] = s.Places()[len(nodes)].Name
		heal[name] = throttle(t, s, nodes[name], quota)
		startOn(t, s, nodes[name], "sh", "-c", script)
	}
	awaitCPUTime(t, s, "n1", 3*slack)
	for name, node := range nodes {
		if err := s.Pause(node); err != nil { // both counts must end at the same time
			t.Fatal(err)
		}
		time.Sleep(150 * time.Millisecond) // exited children are counted once per period
		evidence, used := heal[name](), nodeCPU(t, s, node)
		wantAtMost(t, name, used, evidence.Elapsed, quota)
		if (evidence.Used - used).Abs() > slack {
			t.Errorf("%s: the evidence is %+v, but /proc shows %v", name, evidence, used)
		}
	}
}

func TestAccuracyQuotaIsMet(t *testing.T) {
	testenv.Accuracy(t)
	for name, script := range busyScripts {
		t.Run(name, func(t *testing.T) {
			s := open(t, 1)
			startOn(t, s, "n1", "sh", "-c", script)
			for _, quota := range []float64{0.05, 0.2, 0.5} {
				heal := throttle(t, s, "n1", quota)
				before, began := nodeCPU(t, s, "n1"), time.Now()
				time.Sleep(time.Duration(max(3, 0.5/quota) * float64(time.Second)))
				got := (nodeCPU(t, s, "n1") - before).Seconds() / time.Since(began).Seconds()
				evidence := heal()
				t.Logf("quota %v: %.4f by /proc, with the evidence %+v", quota, got, evidence)
				if math.Abs(got/quota-1) > 0.1 {
					t.Errorf("it got %.4f CPU, want %v", got, quota)
				}
			}
		})
	}
}

func TestThrottleLeavesAPausedNodeStopped(t *testing.T) {
	s := open(t, 1)
	_, further := startCounter(t, s)
	heal := throttle(t, s, "n1", 0.01)
	startOn(t, s, "n1", "sh", "-c", busyScripts["loop"])
	awaitCPUTime(t, s, "n1", 10*time.Millisecond)
	if err := s.Pause("n1"); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(s.Places()[0].Dir, "count")
	before := read(file)
	if active := strings.Join(s.Hurts(), "; "); active != "node n1 (paused); node n1 (throttled to 0.01 CPU)" {
		t.Errorf("active: %s", active)
	}
	time.Sleep(300 * time.Millisecond)
	heal()
	time.Sleep(200 * time.Millisecond)
	if now := read(file); now != before || len(s.Hurts()) != 1 {
		t.Errorf("the count grew from %d to %d bytes during the pause; active: %v", len(before), len(now), s.Hurts())
	}
	if err := s.Resume("n1"); err != nil {
		t.Fatal(err)
	}
	further(before)
}

func TestLimitOutlastsOtherFaults(t *testing.T) {
	const quota = 0.1
	s := open(t, 1)
	began := time.Now()
	if err := s.LimitCPU("n1", quota); err != nil {
		t.Fatal(err)
	}
	startOn(t, s, "n1", "sh", "-c", busyScripts["loop"])
	awaitCPUTime(t, s, "n1", 20*time.Millisecond)
	for _, c := range []struct {
		name  string
		steps []func(node string) error
	}{
		{"a pause", []func(string) error{s.Pause, s.Resume}},
		{"a throttle", []func(string) error{func(node string) error { throttle(t, s, node, 0.05)(); return nil }}},
		{"a restart during a pause", []func(string) error{s.Pause, s.Crash, func(node string) error {
			startOn(t, s, node, "sh", "-c", busyScripts["loop"])
			return nil
		}}},
	} {
		for _, step := range c.steps {
			if err := step("n1"); err != nil {
				t.Fatal(err)
			}
		}
		awaitCPUTime(t, s, "n1", slack)
		wantAtMost(t, "after "+c.name, nodeCPU(t, s, "n1"), time.Since(began), quota)
		if active := s.Hurts(); len(active) > 0 { // the node is stopped most of the time
			t.Errorf("after %s, the limit counts as a fault: %v", c.name, active)
		}
	}
}
