package kubernetes_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/chaos"
)

// A serverProcess is a local process with a unique name.
type serverProcess struct {
	*exec.Cmd
	ended chan struct{}
}

func run(t *testing.T, path string) *serverProcess {
	t.Helper()
	v := &serverProcess{exec.Command(path, "600"), make(chan struct{})}
	if err := v.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(v.ended)
		_ = v.Wait() // the test reads ProcessState
	}()
	t.Cleanup(func() { _ = v.Process.Kill(); <-v.ended })
	return v
}

// waitForState waits until the process is stopped or running, which takes a moment after a signal.
func (v *serverProcess) waitForState(t *testing.T, frozen bool) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(time.Millisecond) {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", v.Process.Pid))
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(stat), ") T ") == frozen {
			return
		}
		if time.Since(began) > time.Minute {
			t.Fatalf("process state %s, want stopped: %t", stat, frozen)
		}
	}
}

// The server of an existing pod is found by name and signaled, and no helper shell is left behind.
func TestSignalExistingServer(t *testing.T) {
	sleep, err := exec.LookPath("sleep")
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(sleep)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "x"+strings.ToLower(rand.Text()[:12]))
	if err := os.WriteFile(path, program, 0o700); err != nil {
		t.Fatal(err)
	}
	v := run(t, path)
	f := &fake{existing: []object{existingPod("e-0", "etcd", "StatefulSet", "e", ready)}, runs: t}
	workload := theirs(t, "app=etcd")
	workload.Port, workload.Theirs.Program = listen(t), filepath.Base(path)
	s, err := connect(t, f).Visit(host.World{Nodes: []string{"n1"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Excuse(chaos.CanCrash | chaos.CanStop | chaos.CanPause); err != nil {
		t.Errorf("unexpected error: %v", err)
	}
	for range 2 { // two faults may pause the same node
		if err := s.Pause("n1"); err != nil {
			t.Error(err)
		}
		v.waitForState(t, true)
	}
	for range 2 {
		if err := s.Resume("n1"); err != nil {
			t.Error(err)
		}
		v.waitForState(t, false)
	}
	for signal, end := range map[syscall.Signal]func() error{
		syscall.SIGKILL: func() error { return s.Crash("n1") },
		syscall.SIGTERM: func() error { return s.Stop(t.Context(), "n1") },
	} {
		if err := end(); err != nil {
			t.Error(err)
		}
		<-v.ended
		if got := v.ProcessState.Sys().(syscall.WaitStatus).Signal(); got != signal {
			t.Errorf("the server got %v, want %v", got, signal)
		}
		v = run(t, path)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	f.running.Wait()
}
