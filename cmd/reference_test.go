package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/reference"
	"nines/testbed/support/golden"
)

// TestReferencePages checks that docs/reference matches the code. make docs runs it with -rewrite.
func TestReferencePages(t *testing.T) {
	pages, err := reference.Pages(commands(t))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range pages {
		file := filepath.Join("..", "docs", "reference", name)
		if golden.Rewrite() {
			write(t, file, want)
		}
		if got, err := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("docs/reference/%s is out of date: run make docs", name)
		}
	}
	if out, _, _ := nines(t, "list", "faults", "--markdown"); out != pages["faults.md"] {
		t.Errorf("nines list faults --markdown differs from faults.md:\n%s", out)
	}
}

func TestEveryCommandIsDocumented(t *testing.T) {
	heading, _, _ := strings.Cut(strings.TrimSpace(cmdline.ExitCodes(nil)), "\n")
	for _, c := range commands(t) {
		if c.Group == "" || !strings.Contains(c.Detail, heading) {
			t.Errorf("%s needs a group and exit codes", c.Name)
		}
		for _, o := range c.Options {
			if o.Help == "" {
				t.Errorf("%s %s has no help", c.Name, o.Syntax)
			}
		}
	}
}

// commands describes the visible commands from the parser's model.
func commands(t *testing.T) (all []reference.Command) {
	parser, err := kong.New(&cli{}, cmdline.WithValueTypes(), kong.Name("nines"))
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range parser.Model.Leaves(true) {
		c := reference.Command{Name: n.Path(), Usage: "nines " + n.Summary(), Summary: n.Help, Detail: n.Detail}
		if g := n.ClosestGroup(); g != nil {
			c.Group = strings.TrimSuffix(g.Title, ":")
		}
		for _, p := range n.Positional {
			c.Options = append(c.Options, reference.Option{Group: "Argument", Syntax: p.Summary(), Help: p.Help})
		}
		for _, f := range n.Flags {
			o := reference.Option{Group: "Flag", Syntax: f.String(), Help: f.Help}
			if f.Group != nil {
				o.Group = strings.TrimSuffix(f.Group.Title, ":")
			}
			for _, name := range f.Envs {
				o.Help += " Environment variable: `" + name + "`."
			}
			c.Options = append(c.Options, o)
		}
		all = append(all, c)
	}
	return all
}
