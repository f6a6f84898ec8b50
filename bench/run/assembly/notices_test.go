package assembly

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"nines/bench/scenario"
)

func TestAModuleOutsideTheSandboxGetsAWarning(t *testing.T) {
	module := filepath.Join(t.TempDir(), "module.so")
	if err := os.WriteFile(module, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]bool{"sandbox": false, "ssh\nhosts: [127.0.0.1, 127.0.0.2, 127.0.0.3]": true} {
		text := fmt.Sprintf("systems: [{system: redis, args: [--loadmodule, %q]}]\nhost: %s", module, host)
		s, err := scenario.Parse("s.yaml", []byte(text), sharedCatalog())
		if err != nil {
			t.Fatal(err)
		}
		if got := Notices(s); slices.Contains(got, fmt.Sprintf(moduleWarning, "redis")) != want {
			t.Errorf("host %s: notices %q", host, got)
		}
	}
}
