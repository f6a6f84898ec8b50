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

	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/internal/run/assembly"
	"nines/internal/test/golden"
	"nines/results"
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
		if !slices.Equal(g.Faults, []string{"delete-pod(leader)"}) || !slices.Equal(g.WithoutVolume, pods) {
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
