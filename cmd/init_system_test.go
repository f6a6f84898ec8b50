package cmd

import (
	"strings"
	"testing"

	"nines/bench/run/registry"
	initcmd "nines/cmd/internal/init"
)

func TestEveryServerHasAStart(t *testing.T) {
	for _, s := range registry.Servers() {
		for _, name := range append(s.Aliases, s.Name) {
			text, err := initcmd.File(name)
			switch {
			case err == nil:
				if _, err := registry.FromFile(name+".yaml", text); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			case !strings.Contains(err.Error(), "{system: "+s.Name+", config: ") || !strings.Contains(err.Error(), "binary"):
				t.Errorf("%s: %v, want a file or the settings to use instead", name, err)
			case s.Processes() == nil:
				t.Errorf("%s takes no config, args or env: %v", name, err)
			}
		}
	}
}
