package runner

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/internal/redact"
	"nines/results"
)

// restoreSecrets obtains the values that were redacted from the scenario of a run that is resumed:
// from the credentials file or the environment, or else from the user.
func restoreSecrets(ctx context.Context, t console.Terminal, run *results.Run) error {
	secrets, text := redact.FromContext(ctx), run.Manifest().Scenario
	missing := secrets.Missing(text)
	if len(missing) == 0 {
		return nil
	}
	get, err := credentials.Lookup(os.Getenv(credentials.FileVar))
	if err != nil {
		return exit.BadInput(err)
	}
	var unknown []string
	for _, placeholder := range missing {
		variable, place := "NINES_"+placeholder, lineWith(text, placeholder)
		value := get(variable)
		_ = os.Unsetenv(variable) // keep child processes from inheriting the secret
		if value == "" && t.Interactive() {
			if value, err = console.ReadSecret(ctx, t, fmt.Sprintf("%s\nValue of %s, as the scenario spelled it (not shown): ", place, placeholder)); err != nil {
				return err
			}
		}
		if value == "" {
			unknown = append(unknown, fmt.Sprintf("\n  %s for %s", variable, place))
			continue
		}
		secrets.Set(placeholder, value)
	}
	if unknown != nil {
		return exit.BadInput(fmt.Errorf("the secrets of the run in %s were not saved. Enter them on a terminal, or set these variables in the environment or in a --credentials file:%s",
			run.Dir(), strings.Join(unknown, "")))
	}
	revealed, err := secrets.RevealScenario([]byte(text))
	if err == nil {
		_, err = scenario.Recall(results.ManifestFile, revealed, assembly.Catalog())
	}
	if err != nil {
		return exit.BadInput(fmt.Errorf("the scenario is not valid with the secrets given; spell them as the scenario did, with its escapes: %w", err))
	}
	return nil
}

// lineWith is the first line of a scenario that contains the placeholder.
func lineWith(text, placeholder string) string {
	for line := range strings.Lines(text) {
		if slices.Contains(redact.Placeholders(line), placeholder) {
			return strings.TrimPrefix(strings.TrimSpace(line), "- ")
		}
	}
	return ""
}
