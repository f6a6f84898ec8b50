package cmd

import (
	"context"
	"io"
	"os"
	"strings"
	"testing"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/k8s"
	"nines/testbed/support/golden"
)

// make kubernetes checks what a real cluster does with these objects.
func TestIndexedJob(t *testing.T) {
	manifests := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "s.yaml", "{systems: [raft], time: virtual, repeat: 6, faults: [{at: 2s, for: 3s, fault: kill(leader)}]}\n")
	out, _ := printJob(t, "--slices", "3", "--", "run", "s.yaml", "--seed", "7")
	manifests.Check(t, "run", out)
	for _, command := range []string{"scorecard --quick --systems raft,2pc", "explore --systems raft --for 1h"} {
		_, objects := printJob(t, append([]string{"--slices", "2", "--"}, strings.Fields(command)...)...)
		pod := objects["Job"].Spec.Template.Spec
		if args := strings.Join(pod.Containers[0].Args, " "); args != "k8s start --slices 2 -- "+command || pod.AutomountServiceAccountToken {
			t.Errorf("arguments %q, token: %t", args, pod.AutomountServiceAccountToken)
		}
	}
	if _, err := os.Stat("results"); err == nil {
		t.Error("the validation created a results directory")
	}
}

func TestPodDoesItsSlice(t *testing.T) {
	t.Chdir(t.TempDir())
	args := []string{"k8s", "start", "--slices", "2", "--", "explore", "--systems", "raft", "--trials", "2"}
	if _, errs, code := nines(t, args...); code != exit.Usage {
		t.Errorf("without an index: exit code %d: %s", code, errs)
	}
	for _, index := range []string{"0", "1"} {
		t.Setenv("JOB_COMPLETION_INDEX", index)
		if out, errs, code := nines(t, args...); code != exit.OK {
			t.Fatalf("index %s: exit code %d: %s%s", index, code, out, errs)
		}
	}
	if out, errs, code := nines(t, "merge", "results/slice-1", "results/slice-2", "--out", "merged"); code != exit.OK {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}

// Kubernetes replaces no pod that exits with the code of a result, so a pod that is being deleted must not.
func TestDeletedPodIsRepeated(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("JOB_COMPLETION_INDEX", "0")
	if err := os.Mkdir("results", 0o700); err != nil {
		t.Fatal(err)
	}
	for _, result := range []int{exit.OK, exit.Violation, exit.Invalid} {
		for deleted, want := range map[bool]int{false: result, true: exit.Interrupted} {
			ctx, terminate := context.WithCancel(t.Context())
			start := new(k8s.Command).Start
			start.Command, start.Slices = []string{"run"}, 2
			err := start.Run(ctx, console.Terminal{Out: io.Discard}, func(context.Context, []string, console.Terminal) int {
				if deleted {
					terminate()
				}
				return result
			})
			terminate()
			if got := exit.Report(err, io.Discard); got != want {
				t.Errorf("result %d, deleted %t: exit code %d, want %d", result, deleted, got, want)
			}
		}
	}
}
