package syscheck

import (
	"fmt"
	"io"
	"strings"

	"nines/internal/humanize"
)

// PrintOptions prints the rules for the args, env and config of a process, if it has any, in the layout of
// a step.
func PrintOptions(w io.Writer, process string, rules []string, width int) {
	if rules == nil {
		return
	}
	const indent = "    "
	fmt.Fprintf(w, "%-9s%-9sfor args, env and config of %s, the file\n", "options", "ok", process)
	for _, rule := range rules {
		fmt.Fprintf(w, "  %s\n", strings.Join(humanize.Wrap(rule, max(30, width-len(indent))), "\n"+indent))
	}
}
