package cmd

import (
	"os"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/run"
	"nines/testbed/support/golden"
)

// The system file of --maelstrom does not exist, so nothing may name it.
func TestMaelstromNamesOnlyTheCommand(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("node.sh", []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		command, flags string
		code           int
	}{
		{"./node.sh -v", "", exit.OK},
		{"./node.sh --password=hunter2hunter2", "", exit.OK},
		{"./missing.sh", "", exit.OK},
		{"./node.sh", "--time virtual", exit.Usage},
		{"./node.sh", "--host kubernetes", exit.Usage},
	} {
		out, errs, code := nines(t, append([]string{"run", "--dry-run", "--maelstrom", c.command}, strings.Fields(c.flags)...)...)
		out += errs
		program := strings.Fields(c.command)[0][2:]
		if code != c.code || !strings.Contains(out, program) || strings.Contains(out, "-sh.yaml") || strings.Contains(out, "system file") || strings.Contains(out, "hunter2") {
			t.Errorf("%s %s: exit code %d, want %d, the command and no system file in:\n%s", c.command, c.flags, code, c.code, out)
		}
		naming := slices.DeleteFunc(strings.Split(out, "\n"), func(line string) bool { return !strings.Contains(line, program) })
		messages.Check(t, strings.TrimSpace(c.command+" "+c.flags), strings.Join(naming, "\n"))
	}

	if line := strings.Join((&run.Command{Maelstrom: []string{"./node.sh --password=hunter2hunter2"}}).CommandLine(), " "); strings.Contains(line, "hunter2") {
		t.Errorf("the recorded command has the password: %s", line)
	}

	// The report shows the recorded scenario, from which trials start.
	s, err := (&run.Command{Maelstrom: []string{"./node.sh"}}).Effective()
	if err != nil {
		t.Fatal(err)
	}
	text, _ := s.YAML() // Recall fails without it
	t.Chdir(t.TempDir())
	if s, err = scenario.Recall("manifest", text, assembly.Catalog()); err != nil || strings.Contains(string(text), ".yaml") {
		t.Fatalf("%v in the recorded scenario:\n%s", err, text)
	}
	sys, err := assembly.SystemOf(s.Systems[0])
	if err == nil {
		_, err = sys.FindCommands(nil, s.Nodes, false)
	}
	if host := assembly.HostFor(assembly.List(s)[0]); err != nil || !host.Boxed {
		t.Errorf("from another directory, on host %s: %v", host.Name, err)
	}
}
