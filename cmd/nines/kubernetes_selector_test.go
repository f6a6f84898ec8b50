//go:build unix

package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/nines/internal/exit"
	"nines/internal/assembly"
	"nines/results"
)

// Every system that takes endpoints can have its pods selected. A dry run lists them and changes nothing.
func TestPodFailoverDryRun(t *testing.T) {
	c := newTwoClusters(t, "lab")
	for _, system := range append(assembly.HostOf(results.Endpoints, "").Systems, "./internal/starter/examples/consul.yaml") {
		out, errs, code := nines(t, "run", "pod-failover", "--systems", system, "--endpoints", "127.0.0.1:1", "--selector", "app=etcd",
			"--leader-label", "role=master", "--kubeconfig", c.file, "--dry-run")
		for _, want := range []string{"Existing pods with app=etcd: etcd-0 (leader)\n", "Faults for these pods: delete-pod(leader)\n", "no PersistentVolumeClaim"} {
			if code != exit.OK || !strings.Contains(out, want) {
				t.Errorf("%s: exit code %d, want %q in: %s%s", system, code, want, out, errs)
			}
		}
	}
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
	c := newTwoClusters(t, "lab")
	const target = "--endpoints 127.0.0.1:1 --selector app=etcd "
	for flags, want := range map[string]string{
		"--endpoints 127.0.0.1:1":                            "add --selector",
		"--endpoints 127.0.0.1:1 --leader-label role=master": "add --selector",
		"--selector app=etcd":                                "add --endpoints",
		"--selector app=etcd --leader-label role=master":     "add --endpoints",
		target:                            "add --leader-label",
		target + "--leader-label master":  `leader-label: "master": want LABEL=VALUE`,
		target + "--leader-label role=no": "none of the pods etcd-0 has the leader label role=no",
		target + "--leader-label role=master --set faults[0].fault=evict-pod(follower)": "follower needs 1 node",
		target + "--leader-label role=master --set faults[0].fault=crash(leader)":       "does not support crash",
	} {
		args := append([]string{"run", "pod-failover", "--kubeconfig", c.file, "--dry-run"}, strings.Fields(flags)...)
		if _, errs, code := nines(t, args...); code != exit.Usage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d: %s, want %s", flags, code, errs, want)
		}
	}
}
