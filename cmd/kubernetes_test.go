package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/run"
	"nines/testbed/support/golden"
)

// TestSelector checks that nothing is created for an existing cluster, and that it gets no load unless
// requested.
func TestSelector(t *testing.T) {
	const selector = "systems[0].selector=app=mine"
	out, errs, code := nines(t, "k8s", "manifests", "servers", "--set", selector)
	if code != exit.OK || strings.Count(out, "kind: ") != 1 || !strings.Contains(out, "kind: Job\n") {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
	c := run.Command{Scenario: "servers", Systems: []string{"etcd"}, Selector: "app=mine"}
	s, err := c.Effective()
	if err != nil {
		t.Fatal(err)
	}
	if s.Host != "kubernetes" || s.Load.Rate != 0 || s.Workload.Preload || s.Probes.Rate != 25 {
		t.Errorf("on %s it gets %+v, %+v", s.Host, s.Load, s.Probes)
	}
	rate := "50"
	c.Rate = &rate
	if s, err = c.Effective(); err != nil || s.Load.Rate != 50 || s.Load.Arrivals != scenario.Poisson {
		t.Errorf("asked for 50 op/s it gets %+v, %v", s.Load, err)
	}
}

// TestExistingClusterGetsNoLoad checks that if one system is an existing cluster, all systems get only
// probes and are measured by them. A ramp or burst still needs a rate. The existing cluster's election
// timeout is unknown.
func TestExistingClusterGetsNoLoad(t *testing.T) {
	file := filepath.Join(t.TempDir(), "both.yaml")
	text := "name: both\nhost: kubernetes\nsystems: [{system: etcd, label: theirs, selector: app=etcd}, {system: etcd, label: ours}]\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := (&run.Command{Scenario: file}).Effective()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range assembly.List(s) {
		x, err := assembly.Specify(p)
		if err != nil {
			t.Fatal(err)
		}
		if f := x.Facts(); !f.Probing || f.Rate != 0 {
			t.Errorf("%s: %g op/s, measured by probes: %t", f.System, f.Rate, f.Probing)
		}
		if f := x.Facts(); (f.Election == 0) != (f.System == "theirs") {
			t.Errorf("%s: its election timeout is said to be %v", f.System, f.Election)
		}
	}
	for set, loaded := range map[string]bool{"load.deadline=1s": false, "load.policy=leader": false, "load.rate=50": true, "load.arrivals=constant": true} {
		c := &run.Command{Scenario: "steady", Systems: []string{"etcd"}, Set: []string{set}, Selector: "app=etcd"}
		if s, err := c.Effective(); err != nil || (s.Load.Rate > 0) != loaded {
			t.Errorf("a built-in scenario with %s: want load: %t; %v", set, loaded, err)
		}
	}
	messages := golden.Open(t)
	for _, shape := range []string{"ramp: {to: 500}", "burst: {times: 4, every: 2s, for: 1s}"} {
		_, err := (&run.Command{Scenario: file, Set: []string{"load={" + shape + "}"}}).Effective()
		if err == nil || !strings.Contains(err.Error(), "load.rate") {
			t.Errorf("%s: %v", shape, err)
		}
		messages.Error(t, shape, err)
	}
}

// TestManifests checks that the objects are printed once, however many trials there are.
func TestManifests(t *testing.T) {
	out, errs, code := nines(t, "k8s", "manifests", "servers", "--nodes", "5", "--set", "systems[0].image=mine:1", "--set", "load.agents=2")
	if code != exit.OK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	for _, want := range []string{"kind: Secret\n", `"key.pem":"generated for each trial"`, "kind: Service\n", "kind: StatefulSet\n", "replicas: 5\n", `image: "mine:1"`, `"--election-timeout","1000"`, "completions: 2\n"} {
		if strings.Count(out, want) != 1 {
			t.Errorf("%q stands there %d times in\n%s", want, strings.Count(out, want), out)
		}
	}
}

// TestPrivileged checks that pods are privileged only on request.
func TestPrivileged(t *testing.T) {
	out, errs, code := nines(t, "k8s", "manifests", "servers", "--set", "systems=[etcd, {system: etcd, label: faulty, privileged: true}]")
	if code != exit.OK || strings.Count(out, "kind: StatefulSet") != 2 || strings.Count(out, "privileged: true") != 1 {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}
