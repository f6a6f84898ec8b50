package assembly

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/results"
	"nines/testbed/support/golden"
)

// registerStore is a system file that is deliberately named etcd, to check that it is not confused with
// the built-in system.
const registerStore = `format: 1
name: etcd
settings: {sync: "on"}
processes: [db]
client:
  protocol: http
  read: {get: "/{{.Key}}"}
  write: {put: "/{{.Key}}", body: "{{.Value}}"}
guarantees: {convergence: eventual, reads: '{{if eq .Settings.sync "on"}}linearizable{{end}}'}
`

// parseBeside parses a scenario in a directory that has the system file sub/db.yaml.
func parseBeside(t *testing.T, system, text string) (s *scenario.Scenario, file string, err error) {
	t.Helper()
	dir := t.TempDir()
	file = filepath.Join(dir, "sub", "db.yaml")
	if err := os.Mkdir(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(system), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err = scenario.Parse(filepath.Join(dir, "s.yaml"), []byte(text), Catalog())
	return s, file, err
}

// Repeats that reach every node of a leaderless system keep one injection per cluster, so they are independent.
func TestRepeatsOfLeaderlessSystem(t *testing.T) {
	for repeat, want := range map[string]int{"1": 3, "2": 3, "3": 1, "6": 1} {
		s, _, err := parseBeside(t, registerStore, "systems: [sub/db.yaml]\nrepeat: "+repeat+"\nfaults: [{at: 1s, for: 1s, fault: crash(leader), episodes: 1}]")
		if err != nil {
			t.Fatal(err)
		}
		x, err := Specify(List(s)[0])
		if err != nil {
			t.Fatal(err)
		}
		if got := x.Facts().Episodes.Planned; got != want {
			t.Errorf("with %s repeats, a trial has %d episodes, want %d", repeat, got, want)
		}
	}
}

// A recorded scenario describes its trials without the system file.
func TestSystemFileIsRecorded(t *testing.T) {
	s, file, err := parseBeside(t, registerStore, "systems: [sub/db.yaml, {system: ./sub/db.yaml, label: b, sync: 'off', args: [-v]}, {system: etcd, label: c}]\n"+
		"faults: [{at: 1s, for: 1s, fault: crash(leader), episodes: 1}]")
	if err != nil {
		t.Fatal(err)
	}
	text, err := s.YAML()
	if err == nil {
		err = os.Remove(file)
	}
	if err == nil {
		s, err = scenario.Recall("manifest", text, Catalog())
	}
	if err != nil {
		t.Fatal(err)
	}
	var facts []results.Facts
	for _, p := range List(s) {
		x, err := Specify(p)
		if err != nil {
			t.Fatal(err)
		}
		facts = append(facts, x.Facts())
	}
	if f := facts[0]; f.Trial != "etcd-1" || f.Host != "sandbox" || !f.Guarantees.Linearizable() || f.Guarantees.Survives != results.DurableNever ||
		f.Guarantees.Declared.Convergence != "" || f.Election != 0 || f.Episodes.Planned != 3 || f.Settings["definition"] == "" {
		t.Errorf("with the defaults: %+v", f)
	}
	if f := facts[1]; f.Guarantees.Linearizable() || f.Settings["args"] != "-v" {
		t.Errorf("with settings: %+v", f)
	}
	if f := facts[2]; f.Guarantees.Leaderless || f.Episodes.Planned != 1 {
		t.Errorf("the built-in system: %+v", f)
	}
	_, err = scenario.Recall("manifest", []byte("systems: [/dev/zero]"), Catalog())
	golden.Open(t).Error(t, "a recorded scenario that only names a file", err)
}

func TestSystemFileIsCheckedWhilePlanning(t *testing.T) {
	messages := golden.Open(t)
	const one = "systems: [sub/db.yaml]\n"
	for _, c := range []struct{ more, scenario string }{
		{"", "systems: [sub/other.yaml]"},
		{"helth: {get: /}\n", one},
		{"", "systems: [{system: sub/db.yaml, synk: 1}]"},
		{"", "systems: [{system: sub/db.yaml, config: 'a = 1'}]"},
		{"", one + "workload: {name: lock}"},
		{"", one + "workload: {name: register, cas: 0.5}"},
		{"", one + "workload: {name: bank}"},
		{"", one + "faults: [{at: 1s, fault: transfer-leader(follower)}]"},
		{"", one + "faults: [{at: 1s, for: 1s, fault: 'crash(n1, sentinel)'}]"},
		{"", one + "host: kubernetes"},
		{"", one + "matrix: {'systems[0].system': [etcd, redis]}"},
		{"files: {a: '{{index .Hosts 2}}'}\n", one + "nodes: 2"},
	} {
		_, _, err := parseBeside(t, registerStore+c.more, c.scenario)
		messages.Error(t, strings.TrimSpace(c.more+strings.TrimPrefix(c.scenario, one)), err)
	}
}

func TestSystemFileSavedOnWindows(t *testing.T) {
	s, _, err := parseBeside(t, "\ufeff"+strings.ReplaceAll(registerStore, "\n", "\r\n"), "systems: [sub/db.yaml]")
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Systems[0].Definition; got != registerStore {
		t.Errorf("the file was read as %q", got)
	}
}
