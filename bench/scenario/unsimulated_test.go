package scenario

import (
	"slices"
	"testing"

	"nines/testbed/support/golden"
)

func parseBuiltin(t *testing.T, name string, sets ...Set) (*Scenario, error) {
	t.Helper()
	file, data, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	return Parse(file, data, builtinCatalog(), sets...)
}

// Real servers run a built-in simulation without the fields that they cannot apply, and with the cells that still differ.
func TestSimulationOnRealServers(t *testing.T) {
	messages := golden.Open(t)
	for name, want := range map[string][]string{
		"grafana-dead-connection": {"case", "load.policy"},
		"consul-snapshots":        nil, // only batch.trailing differs
	} {
		s, err := parseBuiltin(t, name, Set{"systems", "[etcd]"})
		if err != nil {
			t.Fatal(err)
		}
		var axes []string
		for _, a := range s.Matrix {
			axes = append(axes, a.Path)
		}
		if !slices.Equal(axes, want) {
			t.Errorf("%s varies %q, want %q", name, axes, want)
		}
		for _, c := range s.Cells() {
			if c.Time != Real || c.Batch != defaults().Batch || len(c.Faults) == 0 {
				t.Errorf("%s has the cell %+v", name, c.Scenario)
			}
		}
		for i, note := range s.Notes {
			messages.Check(t, name+[]string{" fields", " axes"}[i], note)
		}
	}
}

func TestSimulationIsNotLeftOut(t *testing.T) {
	for why, sets := range map[string][]Set{
		"the user wants virtual time": {{"systems", "[etcd]"}, {"time", "virtual"}},
		"one system is in-process":    {{"systems", "[etcd, etcdraft]"}},
		"no system is a server":       {{"load.agents", "2"}},
		"the cluster has other users": {{"systems", "[postgresql]"}, {"host", "endpoints"}, {"faults", ""}},
	} {
		if s, err := parseBuiltin(t, "grafana-dead-connection", sets...); err == nil {
			t.Errorf("%s, but the scenario runs with %q", why, s.Notes)
		}
	}
	if _, err := Parse("mine.yaml", []byte("{systems: [etcdraft], time: virtual}"), builtinCatalog(), Set{"systems", "[etcd]"}); err == nil {
		t.Error("a field of the user's own file was left out")
	}
}
