package cmdline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"nines/cmd/internal/exit"
)

// NormalizeArgs accepts the usual spellings of help and version.
func NormalizeArgs(args []string) []string {
	switch {
	case len(args) == 0:
		return []string{"--help"}
	case args[0] == "--version":
		return []string{"version"}
	case args[0] == "help":
		return append(slices.Clone(args[1:]), "--help")
	}
	return joinNegativeValues(args)
}

// joinNegativeValues turns --rate -5 into --rate=-5, so that the error is about the value and not
// about an unknown flag.
func joinNegativeValues(args []string) (all []string) {
	for i, a := range args {
		if i > 0 && len(a) > 1 && a[0] == '-' && '0' <= a[1] && a[1] <= '9' && strings.HasPrefix(args[i-1], "--") && !strings.Contains(args[i-1], "=") {
			all[len(all)-1] += "=" + a
			continue
		}
		all = append(all, a)
	}
	return all
}

// UsageError adds a pointer to the relevant help to a parse error.
func UsageError(err error) error {
	help := "nines --help"
	var parse *kong.ParseError
	if errors.As(err, &parse) && parse.Context != nil && parse.Context.Selected() != nil {
		help = "nines " + parse.Context.Selected().Path() + " --help"
		err = unknownFlag(parse)
	}
	return exit.BadInput(fmt.Errorf("%w (see: %s)", err, help))
}
