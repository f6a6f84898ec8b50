package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/run"
)

func TestMaelstromFlag(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	if err := os.WriteFile("Raft.py", nil, 0o700); err != nil {
		t.Fatal(err)
	}
	c := run.Command{Systems: []string{"etcdraft"}, Maelstrom: []string{"./Raft.py", `python3 Raft.py '{{.Name}} "x"'`}}
	s, err := c.Effective()
	if err != nil {
		t.Fatal(err)
	}
	var labels []string
	for _, y := range s.Systems {
		labels = append(labels, y.Label)
	}
	if s.Name != "maelstrom" || !slices.Equal(labels, []string{"etcdraft", "raft-py", "raft-py-2"}) {
		t.Fatalf("the scenario is %s, with the systems %v", s.Name, labels)
	}
	if want := overrides.YAMLList([]string{"python3", filepath.Join(dir, "Raft.py"), `{{"{{"}}.Name}} "x"`}); !strings.Contains(s.Systems[2].Definition, want) {
		t.Errorf("want the command %s in:\n%s", want, s.Systems[2].Definition)
	}
	if got := c.CommandLine(); !slices.Equal(got[2:7], []string{"maelstrom", "--systems", "etcdraft", "--maelstrom", "./Raft.py"}) {
		t.Errorf("the recorded command is %q", got)
	}
	for name, wrong := range map[string]run.Command{
		"ssh":         {HostFlags: cmdline.HostFlags{Hosts: []string{"a", "b", "c"}}},
		"load agents": {Set: []string{"load.agents=2"}},
		"bank":        {Set: []string{"workload={name: bank}"}},
	} {
		wrong.Maelstrom = c.Maelstrom[:1]
		if _, err := wrong.Effective(); err == nil {
			t.Errorf("a Maelstrom node is accepted with %s", name)
		}
	}
}
