//go:build unix

package cmd

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/results"
	"nines/testbed/support/golden"
)

// Every system that takes endpoints can have its pods selected. A dry run lists them and changes nothing.
func TestPodFailoverDryRun(t *testing.T) {
	t.Parallel()
	c := newTwoClusters(t, "lab")
	dryRun := func(system string, flags ...string) string {
		out, errs, code := nines(t, append([]string{"run", "pod-failover", "--systems", system, "--endpoints", c.prod.Listener.Addr().String(),
			"--selector", "app=etcd", "--leader-label", "role=master", "--kubeconfig", c.file, "--dry-run"}, flags...)...)
		if code != exit.OK {
			t.Fatalf("%s: exit code %d: %s", system, code, errs)
		}
		return out
	}
	for _, system := range append(assembly.HostOf(results.Endpoints, "").Systems, "./internal/init/examples/consul.yaml") {
		out := dryRun(system, "--json")
		var d runner.DryRun
		if err := json.Unmarshal([]byte(out), &d); err != nil || len(d.ExistingPods) != 1 {
			t.Fatalf("%s: %v: %s", system, err, out)
		}
		g, pods := d.ExistingPods[0], []string{"etcd-0"}
		if g.Selector != "app=etcd" || !slices.Equal(g.Pods, pods) || g.Leader != "etcd-0" {
			t.Errorf("%s: selected %+v", system, g)
		}
		if !slices.Equal(g.Faults, []string{"delete-pod(leader)"}) || g.WithoutVolume != nil {
			t.Errorf("%s: planned %+v", system, g)
		}
	}
	golden.Open(t).Check(t, "redis", dryRun("redis"))
	if changes := slices.DeleteFunc(c.lab.seen(""), func(r string) bool {
		return strings.HasPrefix(r, "GET ") || strings.HasPrefix(r, "CHECK ")
	}); len(changes) > 0 {
		t.Errorf("sent %q", changes)
	}
	c.wantProdUntouched()
}

// A run connects to the endpoints and then asks for the deletion of the leader's pod, unless the endpoints
// refuse it.
func TestPodFailoverRun(t *testing.T) {
	t.Parallel()
	for status, deletes := range map[int]bool{http.StatusOK: true, http.StatusUnauthorized: false} {
		c := newTwoClusters(t, "lab")
		service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if status == http.StatusOK && r.Method == http.MethodGet {
				http.NotFound(w, r)
				return
			}
			w.WriteHeader(status)
		}))
		defer service.Close()
		out, errs, code := nines(t, c.run(filepath.Join(t.TempDir(), "run"), "delete-pod(leader)",
			"--systems", httpSystemFile(t), "--endpoints", service.URL, "--leader-label", "role=master", "--read-only", "--yes")...)
		if got := c.lab.seen(http.MethodDelete); (len(got) > 0) != deletes || (code == exit.Usage) == deletes {
			t.Errorf("status %d: exit code %d after the deletions %q: %s%s", status, code, got, out, errs)
		}
	}
}

// Only the flag accepts the loss of a pod's data, and it reaches the process of the trial.
func TestDataLossNeedsItsFlag(t *testing.T) {
	t.Parallel()
	service := httptest.NewServer(http.NotFoundHandler())
	defer service.Close()
	c, messages := newTwoClusters(t, "lab"), golden.Open(t)
	refused := func(name string, args ...string) {
		t.Helper()
		_, errs, code := nines(t, args...)
		if got := c.lab.seen(http.MethodDelete + " /api/v1/"); code != exit.Usage || len(got) > 0 || !strings.Contains(errs, "--accept-data-loss") {
			t.Errorf("%s: exit code %d after %q: %s", name, code, got, errs)
		}
		messages.Check(t, name, finalError(t, errs))
	}
	// The first trial ends with the cluster's replacement, which leaves a run to resume.
	resumed := filepath.Join(t.TempDir(), "run")
	c.lab.change(func() { c.lab.volume, c.lab.onCreate = "emptyDir", func() { c.lab.uid = "uid-other" } })
	nines(t, c.run(resumed, "delete-pod(n1)", "--repeat", "2", "--accept-data-loss")...)
	c.lab.change(func() { c.lab.uid, c.lab.onCreate = "uid-lab", nil })
	refused("resumed", "run", "--resume", resumed)
	if out, errs, code := nines(t, "run", "--resume", resumed, "--accept-data-loss", "--dry-run"); code != exit.OK || !strings.Contains(out, "destroy the data") {
		t.Errorf("resumed with the flag: exit code %d: %s%s", code, out, errs)
	}
	refused("as nodes", c.run(filepath.Join(t.TempDir(), "run"), "rollout()", "--yes")...)
	behind := c.run(filepath.Join(t.TempDir(), "run"), "delete-pod(any)", "--systems", httpSystemFile(t), "--endpoints", service.URL, "--read-only", "--yes")
	refused("behind endpoints", behind...)
	if out, errs, _ := nines(t, append(behind, "--accept-data-loss")...); len(c.lab.seen(http.MethodDelete+" /api/v1/")) == 0 {
		t.Errorf("no deletion with the flag: %s%s", out, errs)
	}
}

func TestPodFailoverRefusals(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	c := newTwoClusters(t, "lab")
	endpoints := "--endpoints " + c.prod.Listener.Addr().String()
	target := endpoints + " --selector app=etcd"
	for flags, names := range map[string]string{
		endpoints: "--selector",
		endpoints + " --leader-label role=master":        "--selector",
		"--selector app=etcd":                            "--endpoints",
		"--selector app=etcd --leader-label role=master": "--endpoints",
		target:                             "--leader-label",
		target + " --leader-label master":  "leader-label",
		target + " --leader-label role=no": "role=no",
		target + " --leader-label role=master --set faults[0].fault=evict-pod(follower)": "follower",
		target + " --leader-label role=master --set faults[0].fault=crash(leader)":       "crash",
	} {
		args := append([]string{"run", "pod-failover", "--kubeconfig", c.file, "--dry-run"}, strings.Fields(flags)...)
		_, errs, code := nines(t, args...)
		if code != exit.Usage || !strings.Contains(errs, names) {
			t.Errorf("%s: exit code %d: %s, want it to name %s", flags, code, errs, names)
		}
		messages.Check(t, flags, errs)
	}
	c.wantProdUntouched()
}
