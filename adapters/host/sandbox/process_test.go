//go:build linux

package sandbox

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/testbed/support/golden"
)

// counterScript starts a detached child and appends increasing numbers to a file. It survives the first
// SIGTERM, and takes 0.1 s to shut down after the second.
const counterScript = `finish() { sleep 0.1; echo bye >bye; exit 0; }
trap 'trap finish TERM; echo once >signaled' TERM
(setsid sleep 777.7 &)
i=0; while :; do i=$((i+1)); echo $i >>count; sleep 0.01; done`

// startCounter starts counterScript on n1. The returned function waits until the count differs from its
// argument, and returns the new count.
func startCounter(t *testing.T, s *Site) (cmd *exec.Cmd, further func(than string) string) {
	t.Helper()
	cmd = s.Command(t.Context(), "n1", "sh", "-c", counterScript)
	cmd.Dir = s.Places()[0].Dir
	file := filepath.Join(cmd.Dir, "count")
	_ = os.Remove(file) // an earlier run may have left the file behind
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	further = func(than string) (now string) {
		eventually(t, func() string {
			if now = read(file); now == "" || now == than {
				return "the counter does not advance from " + than
			}
			return ""
		})
		return now
	}
	further("")
	return cmd, further
}

func TestPause(t *testing.T) {
	s := open(t, 1)
	_, further := startCounter(t, s)
	if err := s.Pause("n1"); err != nil {
		t.Fatal(err)
	}
	before := read(filepath.Join(s.Places()[0].Dir, "count"))
	time.Sleep(50 * time.Millisecond)
	if active := s.Hurts(); len(active) != 1 {
		t.Errorf("active: %q", active)
	}
	golden.Open(t).Check(t, "active", strings.Join(s.Hurts(), "\n"))
	if now := read(filepath.Join(s.Places()[0].Dir, "count")); now != before {
		t.Errorf("it counted from %q to %q while it was paused", before, now)
	}
	if err := s.Resume("n1"); err != nil {
		t.Fatal(err)
	}
	further(before)
	if err := s.Pause("n1"); err != nil {
		t.Fatal(err)
	}
	if err := s.Crash("n1"); err != nil { // a paused node can be crashed too
		t.Fatal(err)
	}
}

// A crash kills all processes of a node, and the next command sees what they wrote.
func TestCrash(t *testing.T) {
	s := open(t, 2)
	cmd, _ := startCounter(t, s)
	if err := s.Crash("n1"); err != nil {
		t.Fatal(err)
	}
	if pids := running("777.7"); len(pids) > 0 {
		t.Errorf("processes %v outlived a crash", pids)
	}
	if err := cmd.Wait(); err == nil {
		t.Error("the command exited successfully after a crash, want an error")
	}
	again := s.Command(t.Context(), "n1", "cat", "count")
	again.Dir = s.Places()[0].Dir
	if out, err := again.Output(); err != nil || len(out) == 0 {
		t.Errorf("the file after the crash: got %q, %v; want what was written before", out, err)
	}
	for what, do := range map[string]func(string) error{"crash": s.Crash, "pause": s.Pause} {
		for _, node := range []string{"n1", "n2", "n3"} {
			if err := do(node); err == nil || !strings.Contains(err.Error(), node) {
				t.Errorf("%s of %s, where nothing runs: %v", what, node, err)
			}
		}
	}
}

func TestStop(t *testing.T) {
	s := open(t, 1)
	cmd, _ := startCounter(t, s)
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	golden.Open(t).Error(t, "a process that survives SIGTERM", s.Stop(ctx, "n1"))
	eventually(t, func() string {
		if read(filepath.Join(cmd.Dir, "signaled")) == "" {
			return "the process has not received the first SIGTERM"
		}
		return ""
	})
	if err := s.Stop(t.Context(), "n1"); err != nil {
		t.Error(err)
	}
	if err := cmd.Wait(); err != nil || read(filepath.Join(cmd.Dir, "bye")) != "bye" {
		t.Errorf("no graceful shutdown: %v", err)
	}
}

// The init of a container that has just started is PID 1 and has no signal handlers yet.
func TestStopJustAfterStart(t *testing.T) {
	s := open(t, 1)
	for range 10 {
		cmd := s.Command(t.Context(), "n1", "sleep", "600")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		if err := s.Stop(ctx, "n1"); err != nil {
			t.Error(err)
			_ = cmd.Process.Kill()
		}
		cancel()
		_ = cmd.Wait() // it was terminated
	}
}

// Usage covers running and exited processes, but fails if a process was killed before its CPU time was
// recorded.
func TestUsage(t *testing.T) {
	s := open(t, 1)
	const busy = `i=0; while [ $i -lt 50000 ]; do i=$((i+1)); done`
	check := func(when string, least time.Duration) time.Duration {
		t.Helper()
		u, err := s.Usage("n1")
		if err != nil || u.CPU < least {
			t.Errorf("%s: %+v, %v, want at least %v", when, u, err, least)
		}
		return u.CPU
	}
	check("nothing ran", 0)
	var took time.Duration // the commands' total CPU time, as measured by their parent
	for range 2 {
		cmd := s.Command(t.Context(), "n1", "sh", "-c", "sh -c '"+busy+"'; "+busy)
		if err := cmd.Run(); err != nil {
			t.Fatal(err)
		}
		took += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	ended := check("two have ended", took/8)
	if ended > took {
		t.Errorf("%v used, but no more than %v by all, the init included", ended, took)
	}
	cmd, _ := startCounter(t, s)
	if u, err := s.Usage("n1"); err != nil || u.Memory < 100<<10 {
		t.Errorf("one lives: %+v, %v", u, err)
	}
	lived := check("one lives", ended)
	if err := s.Crash("n1"); err != nil {
		t.Fatal(err)
	}
	check("one has crashed", lived)
	_ = cmd.Wait()
	cmd, _ = startCounter(t, s)
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if u, err := s.Usage("n1"); err == nil {
		t.Errorf("one was killed: %+v", u)
	}
}

// Servers run at a lower CPU priority than the trial.
func TestServerPriority(t *testing.T) {
	s := open(t, 1)
	const nice = "19" // the number of the nice field in proc_pid_stat(5)
	out, err := s.Command(t.Context(), "n1", "cut", "-d ", "-f"+nice, "/proc/self/stat").Output()
	if got := strings.TrimSpace(string(out)); err != nil || got != "10" {
		t.Errorf("a server is nice by %q, %v, want 10", got, err)
	}
	if _, err := os.Stat("/proc/self/autogroup"); err != nil {
		return // this kernel has no autogroups
	}
	eventually(t, func() string {
		out, err := s.Command(t.Context(), "n1", "sh", "-c", "sleep 0.1; cat /proc/self/autogroup").Output()
		if text := strings.TrimSpace(string(out)); err != nil || !strings.HasSuffix(text, " nice 10") {
			return fmt.Sprintf("its session: %q, %v", text, err)
		}
		return ""
	})
}

// A node's directory has the same path for the node's processes, even if the results directory is
// relative.
func TestDirectories(t *testing.T) {
	needsSandbox(t)
	t.Chdir(t.TempDir())
	w := host.World{Nodes: []string{"n1"}}
	w.Disk.Dir = "disks"
	s, err := Open(w)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if dir := s.Places()[0].Dir; !filepath.IsAbs(dir) {
		t.Errorf("the directory is %s", dir)
	}
}
