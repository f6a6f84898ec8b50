package cmd

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// A pipe can be read only once.
func TestScenarioFromPipe(t *testing.T) {
	for _, command := range []string{"run", "saturate"} {
		t.Run(command, func(t *testing.T) {
			r, w, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()
			if _, err := w.WriteString("systems: [{system: paxos, reads: local}]\n"); err != nil {
				t.Fatal(err)
			}
			w.Close()
			_, stderr, code := nines(t, command, fmt.Sprintf("/dev/fd/%d", r.Fd()), "--systems", "paxos", "--dry-run")
			if code != 0 || !strings.Contains(stderr, "(reads)") {
				t.Errorf("exit code %d, want 0 and a warning of the dropped setting:\n%s", code, stderr)
			}
		})
	}
}
