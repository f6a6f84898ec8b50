package redact

import (
	"regexp"
	"slices"
	"strings"
)

// A run is planned from its system files before their secrets are revealed. These patterns match what the
// plan needs: templates and field names, and the values that name a system, a binary or one of a few choices.
var (
	templateOrField = regexp.MustCompile(`(?m)\{\{.*?\}\}|(?:^[ \t-]*|[{,] *)[\w./-]+:(?: |$)`)
	plannedValue    = regexp.MustCompile(`(?m)\b(?:name|protocol|command|driver|version|start|restart|user|reads|durability|isolation|convergence): *` +
		`[>|-]*\s*\[?["']?[\w./-]+["']?(?:[\s,\]}]|$)`)
)

// hideDefinition is [Secrets.Hide] for the text of a system file. It leaves the file's structure intact,
// even if a password is also the name of a program.
func (s *Secrets) hideDefinition(text string) string {
	kept := append(templateOrField.FindAllStringIndex(text, -1), plannedValue.FindAllStringIndex(text, -1)...)
	return s.hide(text, func(at span) bool {
		return strings.Contains(text[at.from:at.to], "{{") ||
			slices.ContainsFunc(kept, func(k []int) bool { return k[0] <= at.from && at.to <= k[1] })
	})
}
