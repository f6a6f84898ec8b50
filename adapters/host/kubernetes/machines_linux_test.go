package kubernetes_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
)

// An agent is copied to a privileged pod, starts and kills processes there, and exits with the site. Its
// network and disk faults are covered by the tests of package ssh and by make kubernetes.
func TestMachines(t *testing.T) {
	testenv.Integration(t)
	f := &fake{status: running, runs: t, root: t.TempDir()}
	if err := errors.Join(os.Mkdir(f.root+"/nines", 0o700), os.WriteFile(f.root+"/nines/busybox", []byte("#!/bin/sh\nexec \"$@\"\n"), 0o700)); err != nil {
		t.Fatal(err)
	}
	w := host.World{Nodes: []string{"n1"}}
	pods, err := connect(t, f).Open(w, kubernetes.Workload{Port: listen(t), Privileged: true, Args: func([]string) []string { return nil }})
	if err != nil {
		t.Fatal(err)
	}
	s, err := kubernetes.MachinesWith(pods, w, livetest.Uncompressed)
	if err != nil && strings.Contains(err.Error(), "PID namespaces") {
		testenv.Require(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if at := s.Places()[0]; at.Peer != "127.0.0.1" || !strings.HasPrefix(at.Dir, f.root+"/data/") {
		t.Errorf("the node is at %+v, want the address and the disk of its pod", at)
	}
	hear, say := io.Pipe()
	r, err := s.(host.Shell).Start("n1", host.Process{Argv: []string{"sh", "-c", "echo hello; exec sleep 600"}}, say)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(io.LimitReader(hear, 6)); string(got) != "hello\n" {
		t.Errorf("the process printed %q, %v", got, err)
	}
	go func() { _, _ = io.Copy(io.Discard, hear) }()
	defer say.Close()
	if err := s.(interface{ Crash(string) error }).Crash("n1"); err != nil || r.Wait() == nil {
		t.Errorf("the crash failed (%v), or the process exited successfully", err)
	}
	if s.(chaos.Excuser).Excuse(chaos.CanReplace) == nil {
		t.Error("replacing a pod is allowed, although the new pod would have no agent")
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	f.running.Wait()
	if left, _ := filepath.Glob(f.root + "/data/*"); len(left) > 0 || len(f.pods) > 0 {
		t.Errorf("left are %v and %v", left, f.pods)
	}
}
