package cmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/cmd/internal/exit"
	"nines/internal/base/humanize"
)

// examples formats command lines for a help text. TestExamples runs them.
func examples(lines ...string) string {
	return "\n\nExamples:\n\n  " + strings.Join(lines, "\n  ")
}

// codes maps exit codes to what they mean for one command.
type codes map[int]string

const interrupted = "Interrupted."

// exitCodes formats a command's exit codes for its help text, including those that all commands have.
func exitCodes(own codes) string {
	const width = 66 // fits 80 columns after kong's indentation
	all := codes{exit.OK: "Success.", exit.Usage: "Invalid input, or the output cannot be written.", exit.Internal: "Internal error."}
	maps.Copy(all, own)
	text := "\n\nExit codes:\n"
	for _, code := range slices.Sorted(maps.Keys(all)) {
		text += fmt.Sprintf("\n  %-5d%s", code, strings.Join(humanize.Wrap(all[code], width), "\n       "))
	}
	return text
}
