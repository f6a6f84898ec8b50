package kubernetes_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/testbed/support/golden"
)

// testLease exceeds the time by which a busy machine may delay a renewal.
const testLease = 3 * time.Second

// pausable returns an existing pod whose server is a local process with a unique name, and a
// function that reports whether that process is stopped.
func pausable(t *testing.T) (f *fake, g *kubernetes.Guest, stopped func() bool) {
	t.Helper()
	shell := filepath.Join(t.TempDir(), "srv"+rand.Text()[:10])
	if err := os.Symlink("/bin/sh", shell); err != nil {
		t.Fatal(err)
	}
	server := exec.Command(shell, "-c", "read line")
	server.Args[0] = "sh"
	if _, err := server.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Process.Kill(); _ = server.Wait() })
	f = &fake{runs: t, existing: []object{existingPod("e-0", "etcd", "StatefulSet", "e", ready)}}
	workload := theirs(t, "app=etcd")
	workload.Port, workload.Theirs.Program = listen(t), filepath.Base(shell)
	g, err := connect(t, f).Visit(host.World{Nodes: []string{"n1"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close(); f.running.Wait() })
	g.SetPauseLease(testLease)
	return f, g, func() bool {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", server.Process.Pid))
		return err == nil && strings.Contains(string(stat), ") T ")
	}
}

// A pause outlasts its lease while nines renews it, and the timer of an earlier pause does not end it.
func TestPauseLastsUntilResume(t *testing.T) {
	t.Parallel()
	_, g, stopped := pausable(t)
	for _, hold := range []time.Duration{0, testLease * 3 / 2} {
		if err := g.Pause("n1"); err != nil {
			t.Fatal(err)
		}
		if time.Sleep(hold); hold > 0 && !stopped() {
			t.Errorf("the server runs %v into its pause", hold)
		}
		if err := g.Resume("n1"); err != nil || stopped() {
			t.Fatalf("after Resume: stopped %t, error %v", stopped(), err)
		}
	}
}

func TestPauseEndsWithoutNetwork(t *testing.T) {
	t.Parallel()
	f, g, stopped := pausable(t)
	if err := g.Pause("n1"); err != nil {
		t.Fatal(err)
	}
	f.offline.Store(true)
	time.Sleep(testLease)
	for deadline := time.Now().Add(time.Minute); stopped(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the server is still paused long after the network was lost")
		}
	}
	time.Sleep(testLease / 4) // let the pod's timer report that it resumed the server
	f.offline.Store(false)
	golden.Open(t).Error(t, "Resume", g.Resume("n1"))
}

// A pause that ends while its timer is still starting must not wait for that timer to expire. The
// test runs the script directly, because the window is shorter than a round trip to the API server.
func TestResumeWhileTimerStarts(t *testing.T) {
	t.Parallel()
	script, err := os.ReadFile("pause.sh")
	if err != nil {
		t.Fatal(err)
	}
	server := exec.Command("sleep", "1000")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Process.Kill(); _ = server.Wait() })
	const lease = time.Minute
	for range 100 {
		shell := exec.Command("sh", "-c", fmt.Sprintf("s=%d lease=%.0f\n%s", server.Process.Pid, lease.Seconds(), script))
		in, inErr := shell.StdinPipe()
		out, outErr := shell.StdoutPipe()
		if err := errors.Join(inErr, outErr, shell.Start()); err != nil {
			t.Fatal(err)
		}
		_, readErr := out.Read(make([]byte, len("paused\n")))
		began := time.Now()
		if err := errors.Join(readErr, in.Close(), shell.Wait()); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took > lease/2 {
			t.Fatalf("resuming took %v with a lease of %v", took, lease)
		}
	}
}
