package cmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/golden"
)

func TestManifestsOfScenarioFile(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "overlay.yaml", "spec: {priorityClassName: lab}\n")
	const drain = "faults: [{at: 5s, for: 5s, fault: drain(leader)}]\n"
	for text, want := range map[string]map[string]int{
		"host: kubernetes\nsystems: [{system: etcd, image: registry.example/etcd:v3.6.0, privileged: true}]": {"registry.example/etcd": 1, "privileged: true": 1, "quay.io": 0},
		"systems: [{system: etcd, args: [--log-level=warn], env: {A: b}}]\nrepeat: 2":                        {`"--log-level=warn"`: 1, `"A", value: "b"`: 1},
		"host: kubernetes\nsystems: [etcd]\nmatrix: {'systems[0].privileged': [false, true], nodes: [3, 5]}": {"kind: StatefulSet": 4, "privileged: true": 2},
		"systems: [etcd]\nmatrix: {together: [{host: sandbox, nodes: 3}, {host: kubernetes, nodes: 5}]}":     {"kind: StatefulSet": 1, "replicas: 5": 1},
		drain + "systems: [{system: etcd, volume: 1Gi, overlay: overlay.yaml}]":                              {"kind: Pod\n": 1, "priorityClassName: lab": 3},
		drain + "host: kubernetes\nsystems: [{system: etcd, selector: app=db}]":                              {"kind: Pod\n": 1, "app: db": 1, "kind: StatefulSet": 0},
	} {
		write(t, "s.yaml", text+"\n")
		out, errs, code := nines(t, "k8s", "manifests", "s.yaml")
		if code != exit.OK {
			t.Errorf("%s\nexit code %d: %s", text, code, errs)
			continue
		}
		for part, n := range want {
			if got := strings.Count(out, part); got != n {
				t.Errorf("%s\nhas %q %d times, want %d", text, part, got, n)
			}
		}
	}
}

// The kubelet expands $(VAR) and reduces $$ to $. Only the arguments that nines adds may rely on that.
func TestManifestsEscapeDollars(t *testing.T) {
	out, errs, _ := nines(t, "k8s", "manifests", "--set", `systems[0].env={NOTE: "a$$b$(POD)"}`, "--set", `systems[0].args=["--cors=$(HOST)$$"]`)
	for _, want := range []string{`"NOTE", value: "a$$$$b$$(POD)"`, `"--cors=$$(HOST)$$$$"`, `"--name","$(HOST)"`} {
		if !strings.Contains(out, want) {
			t.Errorf("want %s in:\n%s%s", want, out, errs)
		}
	}
}

func TestJobNamesItsPrivilegedPods(t *testing.T) {
	run := []string{"--", "run", "steady", "--systems", "etcd", "--host", "kubernetes"}
	plain, _ := printJob(t, run...)
	privileged, _ := printJob(t, append(run, "--set", "matrix={'systems[0].privileged': [true, false]}")...)
	comment := func(manifests string) string {
		text, _, _ := strings.Cut(manifests, "apiVersion: ")
		return text
	}
	if comment(plain) == comment(privileged) || !strings.Contains(privileged, "pods/exec") {
		t.Errorf("with privileges in one cell:\n%s", privileged)
	}
	messages := golden.Open(t)
	messages.Check(t, "without privileges", comment(plain))
	messages.Check(t, "with privileges in one cell", comment(privileged))
}

// The pod needs its Role and its ServiceAccount until it has ended.
func TestJobIsRemovedBeforeItsRole(t *testing.T) {
	out, _ := printJob(t, "--", "run", "steady", "--systems", "etcd", "--host", "kubernetes")
	line := regexp.MustCompile(`kubectl .* delete .*`).FindString(out)
	first, second, _ := strings.Cut(line, " && ")
	if !strings.Contains(first, " delete job -l ") || !strings.HasSuffix(first, " --cascade=foreground") || !strings.Contains(second, "role,serviceaccount") {
		t.Fatalf("the removal: %s", line)
	}
	page, err := os.ReadFile("../docs/kubernetes.md")
	if !strings.Contains(string(page), "`"+first+"`") || !strings.Contains(string(page), "`"+second+"`") {
		t.Errorf("the documentation lacks the commands %s: %v", line, err)
	}
}
