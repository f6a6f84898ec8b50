package humanize

import (
	"os/exec"
	"strings"
	"testing"
)

// Each installed shell reads back the words, with any printable character at any position.
func TestShellsReadTheWords(t *testing.T) {
	words := []string{"", "my results/run (1)", "faults[0].fault=kill(leader)", "{a,b}", "=ls", "a\nb", "größe"}
	for c := ' '; c <= '~'; c++ {
		words = append(words, string(c), string(c)+"a", "a"+string(c)+"b")
	}
	for _, shell := range [][]string{{"sh"}, {"bash", "-O", "failglob"}, {"zsh", "-f", "-o", "extendedglob"}} {
		if _, err := exec.LookPath(shell[0]); err != nil {
			t.Log(err)
			continue
		}
		cmd := exec.CommandContext(t.Context(), shell[0], append(shell[1:], "-c", `printf '%s\n' `+ShellWords(words...))...)
		cmd.Dir = t.TempDir()
		if out, err := cmd.Output(); err != nil || string(out) != strings.Join(words, "\n")+"\n" {
			t.Errorf("%s read %q: %v", shell[0], out, err)
		}
	}
}

func TestOnlyNecessaryQuotes(t *testing.T) {
	const want = "--set load.rate=100/s a,b '=ls' 'a^b'"
	if got := ShellWords("--set", "load.rate=100/s", "a,b", "=ls", "a^b"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
