package sysfile

import (
	"strings"
	"testing"

	"nines/results"
	"nines/testbed/support/golden"
)

const withOptions = minimal + `settings: {timeout: 5}
env: {DB_HOME: x}
files: {db.conf: "{{.Config}}"}
processes:
  - command: db
    options:
      syntax: ini
      controlled: [peers, listen_*]
      controlled_env: DB_PEERS
      allowed: listen_backlog
      settings: {timeout: [election_timeout, t]}
      weaken:
        - {option: fsync, is: off, durability: crash}
        - {option: read_mode, unless: [quorum, leader], reads: none, convergence: none}
`

func TestOptionsAreDescribed(t *testing.T) {
	golden.Open(t).Check(t, "db", strings.Join(MustParse(t, withOptions).Rules()["db"].Describe(), "\n"))
}

func TestWeaken(t *testing.T) {
	f := MustParse(t, withOptions)
	strong := results.Guarantees{}.With(results.Declared{Reads: "linearizable", Writes: "linearizable", Durability: "power-loss", Convergence: "eventual"})
	if g := f.Weaken(strong, map[string]string{"fsync": "yes", "read_mode": "leader"}); g != strong {
		t.Errorf("harmless options gave %+v", g)
	}
	g := f.Weaken(strong, map[string]string{"fsync": "false", "read_mode": "any"})
	if g.Survives != results.DurableOnCrash || g.Linearizable() || g.LinearizableWrites || g.Declared.Convergence != "none" {
		t.Errorf("got %+v", g)
	}
	if g := f.Weaken(strong, map[string]string{"fsync": "0"}); !g.LinearizableWrites || g.Declared.Writes != "linearizable" {
		t.Errorf("a rule about durability gave %+v", g)
	}
	weak := strong.WithDurability(results.DurableNever, false)
	if g := f.Weaken(weak, map[string]string{"fsync": "0"}); g.Survives != results.DurableNever {
		t.Errorf("durability rose to %s", g.Survives)
	}
}

func TestMistakesInOptions(t *testing.T) {
	messages := golden.Open(t)
	for name, change := range map[string][]string{
		"an unknown syntax":       {"syntax: ini", "syntax: hcl"},
		"no syntax":               {"syntax: ini", ""},
		"mysql without a config":  {"syntax: ini", "syntax: mysql", "{{.Config}}", ""},
		"a name with hyphens":     {"[peers,", "[--peers,"},
		"an unknown setting":      {"{timeout: [", "{timeot: ["},
		"a stronger guarantee":    {"reads: none", "reads: linearizable"},
		"no guarantee":            {", durability: crash", ""},
		"a value without options": {"{{.Config}}", `{{.Option \"a\"}}`, "    options:", "x-options:"},
	} {
		_, err := Parse("db.yaml", []byte(strings.NewReplacer(change...).Replace(withOptions)))
		messages.Error(t, name, err)
	}
}
