package cmdline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/exit"
	"nines/internal/humanize"
)

// Examples formats command lines for a help text. TestExamples runs them.
func Examples(lines ...string) string {
	return "\n\nExamples:\n\n  " + strings.Join(lines, "\n  ")
}

// Codes maps exit codes to what they mean for one command.
type Codes map[int]string

// Interrupted is the usual meaning of [exit.Interrupted].
const Interrupted = "Interrupted."

// ExitCodes formats a command's exit codes for its help text, including those that all commands have.
func ExitCodes(own Codes) string {
	const width = 66 // fits 80 columns after kong's indentation
	all := Codes{exit.OK: "Success.", exit.Usage: "Invalid input, or the output cannot be written.", exit.Internal: "Internal error."}
	maps.Copy(all, own)
	var text strings.Builder
	text.WriteString("\n\nExit codes:\n")
	for _, code := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(&text, "\n  %-5d%s", code, strings.Join(humanize.Wrap(all[code], width), "\n       "))
	}
	return text.String()
}
