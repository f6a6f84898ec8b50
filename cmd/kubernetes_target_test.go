//go:build unix

package cmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/results"
	"nines/testbed/support/golden"
)

const createJob = "POST /apis/batch/v1/namespaces/lab/jobs"

// Every trial uses the cluster that was resolved at the start, whatever happens to the kubeconfig.
// The credential plugin runs once, its prompt is shown, and its token is not in the results.
func TestKubeconfigEditedDuringRun(t *testing.T) {
	t.Parallel()
	c, out := newTwoClusters(t, "lab"), filepath.Join(t.TempDir(), "run")
	c.user = fmt.Sprintf(`exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: sh, args: [-c, 'echo enter code ABC >&2; echo "$0"', '{"status": {"token": %q}}']}`, mockToken)
	c.write("lab", c.lab)
	c.lab.change(func() { c.lab.onCreate = func() { c.write("prod", c.prod) } })
	stdout, errs, _ := nines(t, c.run(out, "crash(leader)", "--namespace", "lab", "--repeat", "3")...)
	c.wantProdUntouched()
	if got := c.lab.seen(createJob); len(got) != 3 {
		t.Fatalf("lab received %d of 3 trials:\n%s", len(got), errs)
	}
	run, err := results.Open(out)
	if err != nil {
		t.Fatal(err)
	}
	m := run.Manifest()
	if k := m.Kubernetes; k == nil || k.Server != c.lab.URL || k.NamespaceUID != "uid-lab" || !strings.HasSuffix(m.CommandLine(), "--context lab --namespace lab") {
		t.Errorf("recorded %+v and %s", k, m.CommandLine())
	}
	if !strings.Contains(errs, fmt.Sprint(m.Kubernetes)) || strings.Count(errs, "enter code ABC") != 1 {
		t.Errorf("want the target and one prompt in:\n%s", errs)
	}
	written := stdout + errs
	err = filepath.WalkDir(out, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		written += string(data)
		return err
	})
	if err != nil || strings.Contains(written, mockToken) {
		t.Errorf("the token is in the results or the output (error: %v)", err)
	}
}

func TestResumeKeepsCluster(t *testing.T) {
	t.Parallel()
	c, out := newTwoClusters(t, "prod"), filepath.Join(t.TempDir(), "run")
	// During the first trial, a different cluster takes over the address of the context lab.
	c.lab.change(func() { c.lab.onCreate = func() { c.lab.uid, c.lab.onCreate = "uid-other", nil } })
	_, errs, _ := nines(t, c.run(out, "crash(leader)", "--context", "lab", "--namespace", "lab", "--repeat", "2")...)
	if len(c.lab.seen(createJob)) != 1 || !strings.Contains(errs, "nines run --resume "+out) {
		t.Fatalf("the run did not stop:\n%s", errs)
	}
	messages := golden.Open(t)
	messages.Check(t, "replaced during the run", finalError(t, errs))
	manifest := filepath.Join(out, results.ManifestFile)
	recorded, err := os.ReadFile(manifest)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(why, names string, flags ...string) {
		t.Helper()
		_, errs, code := nines(t, append([]string{"run", "--resume", out}, flags...)...)
		if code != exit.Usage || !strings.Contains(errs, names) {
			t.Errorf("%s: exit code %d: %s; want it to name %q", why, code, errs, names)
		}
		messages.Check(t, why, errs)
	}
	refused("replaced cluster", "uid-lab")
	c.lab.change(func() { c.lab.uid = "uid-lab" })
	refused("other context", c.lab.URL, "--context", "prod")
	refused("other namespace", "default", "--namespace", "default")
	c.write("prod", c.prod)
	refused("redefined context", c.prod.URL)
	c.write("prod", c.lab)
	if err := os.WriteFile(manifest, bytes.Replace(recorded, []byte(`"kubernetes": {`), []byte(`"ignored": {`), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	refused("unrecorded cluster", "--namespace", "--kubeconfig", c.file, "--context", "lab")
	if err := os.WriteFile(manifest, recorded, 0o600); err != nil {
		t.Fatal(err)
	}
	stdout, errs, code := nines(t, "run", "--resume", out, "--dry-run", "--json")
	var d runner.DryRun
	if err := json.Unmarshal([]byte(stdout), &d); code != exit.OK || err != nil || !slices.Equal(d.Runs[0].Groups[0].Trials, []string{"etcd-2"}) {
		t.Errorf("dry run: exit code %d: %s%s", code, stdout, errs)
	}
	stdout, _, _ = nines(t, "run", "--resume", out, "--dry-run")
	messages.Check(t, "dry run", stdout)
	if now, _ := os.ReadFile(manifest); !bytes.Equal(now, recorded) || len(c.lab.seen(createJob)) != 1 {
		t.Fatal("a refused resume or a dry run changed something")
	}

	_, errs, _ = nines(t, "run", "--resume", out)
	if got := c.lab.seen(createJob); len(got) != 2 {
		t.Errorf("lab received %d of 2 trials:\n%s", len(got), errs)
	}
	c.wantProdUntouched()
}

func TestDryRun(t *testing.T) {
	t.Parallel()
	c, out := newTwoClusters(t, "lab"), filepath.Join(t.TempDir(), "run")
	etcd := func(flags ...string) []string {
		return append([]string{"run", "servers", "--systems", "etcd", "--out", out}, flags...)
	}
	existing := func(flags ...string) []string {
		return append([]string{"run", "steady", "--systems", "etcd", "--out", out, "--endpoints", c.prod.URL}, flags...)
	}
	const unreleased = "systems[0].version=v3.5.999" // so that no installed etcd changes the output
	messages := golden.Open(t)
	for _, tc := range []struct {
		message     string // its name, unless the output is too long for review
		args, names []string
	}{
		{"default", []string{"run", "--out", out}, []string{"etcdraft", "inproc", "kill(leader)"}},
		{"two scenarios", []string{"run", "steady", "failover", "--out", out}, []string{"\nsteady", "\nfailover"}},
		{"saturate", []string{"saturate", "--systems", "raft", "--out", out}, []string{"raft", "inproc"}},
		{"", []string{"claims", "--out", out}, []string{"inproc"}},
		{"sandbox", etcd("--set", unreleased), []string{"sandbox", "v3.5.999", "crash(leader)"}},
		{"ssh", etcd("--set", unreleased, "--hosts", "127.0.0.2,127.0.0.3,127.0.0.4"), []string{"127.0.0.2, 127.0.0.3, 127.0.0.4"}},
		{"endpoints", existing(), []string{c.prod.Listener.Addr().String()}},
		{"new pods", etcd("--host", "kubernetes", "--kubeconfig", c.file), []string{c.lab.URL, "default", "StatefulSet"}},
		{"existing pods", c.run(out, "pause(leader)"), []string{"app=etcd", "etcd-0", "pause(leader)"}},
		{"command", existing("--kubeconfig", c.file, "--set", `faults=[{at: 1s, for: 1s, fault: 'run("kubectl get pods")'}]`), []string{c.lab.URL, `run("…")`}},
	} {
		stdout, errs, code := nines(t, append(tc.args, "--dry-run")...)
		for _, name := range tc.names {
			if code != exit.OK || !strings.Contains(stdout, name) {
				t.Errorf("%q: exit code %d, want %q in:\n%s%s", tc.args, code, name, stdout, errs)
			}
		}
		if tc.message != "" {
			messages.Check(t, tc.message, stdout)
		}
		if _, err := os.Stat(out); !os.IsNotExist(err) {
			t.Fatalf("%q created the results directory", tc.args)
		}
	}
	stdout, errs, _ := nines(t, c.run(out, "pause(leader)", "--dry-run", "--json")...)
	var d runner.DryRun
	if err := json.Unmarshal([]byte(stdout), &d); err != nil || d.ExistingPods[0].Pods[0] != "etcd-0" || d.Runs[0].Groups[0].Trials[0] != "etcd-1" {
		t.Errorf("--json: %v: %s%s", err, stdout, errs)
	}
	if all := c.lab.seen(""); len(all) != len(c.lab.seen("GET "))+len(c.lab.seen("CHECK /apis/authorization")) {
		t.Errorf("a dry run did more than read: %q", all)
	}
	c.wantProdUntouched()
}
