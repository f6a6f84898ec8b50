package cmd

import (
	"fmt"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/run"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// oneLine undoes the wrapping of output.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// linesWith returns the lines of a text that contain a word.
func linesWith(text, word string) string {
	var found strings.Builder
	for line := range strings.Lines(text) {
		if strings.Contains(line, word) {
			found.WriteString(line)
		}
	}
	return found.String()
}

// The simulated disk is so slow that requests miss their deadline, on any machine.
func TestAdviceNamesProbes(t *testing.T) {
	messages := golden.Open(t)
	const fault = "[{at: 10s, for: 1s, fault: crash(n1)}]"
	for name, c := range map[string]struct {
		faults      string
		probes      int
		namesProbes bool
	}{
		"with a fault":    {fault, 100, true},
		"without a fault": {"[]", 100, true},
		"with few probes": {fault, 10, false},
	} {
		s := clitest.Scenario(t, fmt.Sprintf("{systems: [single], time: virtual, duration: 20s, load: {rate: 20}, workload: {keys: 10}, "+
			"disk: {kind: memory, sync: 150ms}, faults: %s, probes: {rate: %d}}", c.faults, c.probes))
		sum, _ := simulateTrial(t, assembly.List(s)[0])
		text := summaryText(t, sum)
		if strings.Contains(text, "probes.rate") != c.namesProbes {
			t.Errorf("%s: want probes.rate to be named: %t:\n%s", name, c.namesProbes, text)
		}
		messages.Check(t, name, golden.Words(text))
	}
}

func TestSystemFileLowersProbeRate(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	for name, rate := range map[string]string{"slow": "5", "slower": "4", "fast": "500"} {
		write(t, name+".yaml", "format: 1\nname: "+name+"\nprocesses: [db]\nclient: {protocol: redis, port: 6379}\nprobes: {rate: "+rate+"}\n")
	}
	write(t, "default.yaml", "duration: 20s\n")
	write(t, "servers.yaml", "probes: {rate: 25}\n") // the user's file, although a built-in scenario has this name and rate
	for _, c := range []struct {
		scenario, systems, set string
		want                   float64
		notice                 bool // the dry run remarks on the rate
	}{
		{"default.yaml", "./slow.yaml", "", 5, false},
		{"default.yaml", "./fast.yaml", "", 100, false},
		{"default.yaml", "etcdraft ./slow.yaml ./slower.yaml", "", 4, true},
		{"default.yaml", "./slow.yaml", "matrix={nodes: [3, 5]}", 5, false},
		{"default.yaml", "./slow.yaml", "matrix={probes.rate: [50]}", 50, true},
		{"default.yaml", "./slow.yaml", "probes.rate=100", 100, true},
		{"servers.yaml", "./slow.yaml", "", 25, true},
		{"servers", "./slow.yaml", "", 5, false},
		{"servers", "./slow.yaml", "probes.once=off", 5, false},
		{"servers", "./slow.yaml", "probes={rate: 25}", 25, true},
		{"saturate", "./slow.yaml", "", 0, false},
	} {
		args := []string{"run", c.scenario, "--dry-run", "--systems", strings.ReplaceAll(c.systems, " ", ",")}
		run := run.Command{Scenario: c.scenario, Systems: strings.Fields(c.systems)}
		if c.set != "" {
			run.Set, args = []string{c.set}, append(args, "--set", c.set)
		}
		s, err := run.Effective()
		if err != nil {
			t.Fatalf("%v: %v", c, err)
		}
		text, _ := s.YAML() // Recall fails without it
		recorded, err := scenario.Recall("manifest", text, assembly.Catalog())
		if err != nil {
			t.Fatalf("%v: %v", c, err)
		}
		for _, p := range append(assembly.List(s), assembly.List(recorded)...) {
			x, err := assembly.Specify(p)
			if err != nil {
				t.Fatal(err)
			}
			if got := x.Facts().Probe; got != (scenario.Probes{Rate: c.want}).Period() {
				t.Errorf("%v: trial %s has a probe every %v", c, p.Name, got)
			}
		}
		out, errs, _ := nines(t, args...)
		notice := linesWith(out, "probes.rate")
		if (notice != "") != c.notice {
			t.Errorf("%v: the dry run:\n%s%s", c, out, errs)
		}
		if c.notice {
			messages.Check(t, strings.Join(args, " "), notice)
		}
	}
}

func TestLowProbeRateIsNamedAsCause(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "slow.yaml", "format: 1\nname: slow\nprocesses: [db]\nclient: {protocol: redis, port: 6379}\nprobes: {rate: 1}\n")
	_, errs := exitsWith(t, exit.Usage, "run", "failover", "--systems", "./slow.yaml", "--dry-run")
	cause := linesWith(errs, "probes.rate")
	if cause == "" {
		t.Errorf("the error does not name probes.rate: %s", errs)
	}
	messages.Check(t, "cause", cause)
}
