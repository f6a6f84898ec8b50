package cmd

import (
	"cmp"
	"io"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// chosenScenario returns the definition of a built-in scenario that nines run chooses for its flags.
func chosenScenario(t *testing.T, name, flags string) (s *scenario.Scenario, err error) {
	c, err := builtinCommand(name, flags)
	if err != nil {
		t.Fatal(err)
	}
	err = thresholdreport.Run(t.Context(), io.Discard, thresholdreport.Options{Thresholds: c.Threshold, Baseline: c.Baseline}, func(checks *thresholdreport.Checks) error {
		c.Checks = checks
		plans, _, err := c.Scenarios(t.Context())
		if err == nil {
			s = plans[0].Scenario
		}
		return err
	})
	return s, err
}

// baselineOf returns the flag for a baseline that a build has recorded with a built-in scenario.
func baselineOf(t *testing.T, name string, build results.Versions) string {
	s := effective(t, flags(t, name))
	dir := t.TempDir()
	text, err := s.YAML()
	if err == nil {
		_, err = results.Create(dir, results.Manifest{Name: s.Name, Scenario: string(text), Versions: build})
	}
	if err != nil {
		t.Fatal(err)
	}
	return "--baseline=" + dir
}

func TestChoiceOfDefinition(t *testing.T) {
	const three = "2pc 3pc paxoscommit"
	const five = three + " 2pc-raft 2pc-raft-par"
	otherBuild := results.Versions{Revision: "other"}
	for _, c := range []struct{ name, flags, labels, fault, note string }{
		{labels: five, fault: "at 6s for 4s"},
		{flags: "--set=faults[1]={at: 12s, for: 2s, fault: isolate(n1)}", labels: five, fault: "at 12s for 2s"},
		{flags: "--duration=10s", labels: five, fault: "at 3.75s for 2.5s"},
		{flags: "--nodes=5", labels: three, fault: "at 6s for 4s", note: "2pc-raft and 2pc-raft-par"},
		{flags: "--set=links[0][1]=20ms", labels: three, fault: "at 6s for 5s", note: "quickstart-txn@e8fe484f"},
		{flags: "--set=links[0][1]=20ms --duration=8s", labels: three, fault: "at 3s for 2.5s", note: "n/a: 2pc-raft"},
		{flags: "--set=duration=12s", labels: five, fault: "at 2s for 4s", note: "quickstart-txn@cb5e9d9f"},
		{flags: baselineOf(t, "quickstart-txn@e8fe484f", otherBuild), labels: three, fault: "at 6s for 5s", note: "baseline"},
		{flags: baselineOf(t, "quickstart-txn@cb5e9d9f", otherBuild), labels: five, fault: "at 2s for 4s", note: "baseline"},
		{flags: baselineOf(t, "quickstart-txn", otherBuild), labels: five, fault: "at 6s for 4s"},
		{flags: baselineOf(t, "quickstart-txn@cb5e9d9f", results.BuildVersions()), labels: five, fault: "at 6s for 4s"},
		{name: "quickstart", flags: "--threshold=error_rate(single) < 50%", labels: "single etcdraft hashiraft paxos", fault: "at 7.5s", note: "quickstart@ccfdddda"},
		{name: "quickstart", flags: "--threshold=error_rate(typo) < 50%", labels: "etcdraft hashiraft paxos", fault: "at 10s"},
	} {
		s, err := chosenScenario(t, cmp.Or(c.name, "quickstart-txn"), c.flags)
		if err != nil {
			t.Errorf("%s: %v", c.flags, err)
			continue
		}
		if is := shapeOf(s); strings.Join(is.Labels, " ") != c.labels || !strings.Contains(is.Schedules[0], c.fault) {
			t.Errorf("%s: got %v, want %s with a fault %s", c.flags, is, c.labels, c.fault)
		}
		if note := strings.Join(s.Notes, "\n"); (note == "") != (c.note == "") || !strings.Contains(note, c.note) {
			t.Errorf("%s: got the note %q, want %q", c.flags, note, c.note)
		}
	}
}

func TestNoDefinitionIsChosen(t *testing.T) {
	const existing = "--systems=etcd --endpoints=http://127.0.0.1:2379 "
	for why, c := range map[string]struct{ name, flags, want string }{
		"the user named the system":  {"quickstart-txn", "--systems=2pc,2pc-raft --nodes=5", "nodes"},
		"the user named the release": {"quickstart-txn@cb5e9d9f", "--nodes=5", "nodes"},
		"no release accepted it":     {"quickstart-txn", "--set=faults[0].at=1m", "16s"},
		"there is no such release":   {"quickstart@v1", "", "cb5e9d9f"},
		"the cluster has other users": {
			"quickstart", existing + `--set=faults=[{at: 16s, for: 2s, fault: 'run("true")'}]`, "quickstart@81cd49f",
		},
	} {
		if _, err := chosenScenario(t, c.name, c.flags); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want an error with %q", why, err, c.want)
		}
	}
}

func TestPowerLossHasBothLabels(t *testing.T) {
	s := effective(t, flags(t, "power-loss", "--set", "faults=")) // without its fault, it needs no FUSE
	if labels := strings.Join(shapeOf(s).Labels, " "); !strings.HasSuffix(labels, " patroni patroni-pinned") {
		t.Errorf("the labels are %s", labels)
	}
}

func TestQuietRunNamesAnEarlierDefinition(t *testing.T) {
	_, errs, code := nines(t, "run", "quickstart-txn", "--set", "links[0][1]=20ms", "--dry-run", "--quiet")
	if code != 0 || !strings.Contains(errs, "quickstart-txn@e8fe484f") {
		t.Errorf("exit code %d, with the warnings %q", code, errs)
	}
}
