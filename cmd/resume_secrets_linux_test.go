package cmd

import (
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

func TestResumeAsksForSecrets(t *testing.T) {
	t.Setenv("REDISCLI_AUTH", "auth-"+canary)
	l := newSecretsLab(t)
	dir := l.path(l.cutOffRun())
	if screen, code := answerPrompt(t, "REDACTED_1", "\x03", "run", "--resume", dir); code != exit.Interrupted || l.calls() != "" {
		t.Errorf("after Ctrl-C: exit code %d:\n%s", code, screen)
	}
	screen, code := answerPrompt(t, "REDACTED_1", canary+"\r", "run", "--resume", dir)
	clitest.WantCompleted(t, dir, code, screen)
	if !strings.Contains(screen, "-a REDACTED_1") || l.calls() != "-a "+canary+"\n" {
		t.Errorf("the prompt lacks the command, or the command did not get the secret:\n%s", screen)
	}
	l.search("the terminal", screen)
	l.searchResults()
}
