package results

import (
	"os"
	"strings"
	"testing"
)

func TestFlaws(t *testing.T) {
	got := CheckFlaws([]string{"enough operations", "machine noise", "health before fault 2", "fault 1 kill(leader)"})
	const want = "too few requests, machine noise, unhealthy before fault 2, fault 1 kill(leader) did not go as planned"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLongSequenceHasItsShortName(t *testing.T) {
	got := CheckFlaw("fault 2 " + strings.Repeat("isolate(leader) for 1s, ", 5) + "pause(n1)")
	if !strings.HasPrefix(got, "fault 2 isolate and pause in 6 stages ") {
		t.Errorf("got %q", got)
	}
}

// A reader must be able to look up both the words of a message and the name in a file.
func TestManualHasBothNames(t *testing.T) {
	page, err := os.ReadFile("../docs/validity.md")
	if err != nil {
		t.Fatal(err)
	}
	for check, flaw := range flaws() {
		if entry := flaw + " (`" + check + "`)"; !strings.Contains(string(page), entry) {
			t.Errorf("docs/validity.md lacks %s", entry)
		}
	}
}
