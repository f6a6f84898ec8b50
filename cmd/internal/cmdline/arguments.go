package cmdline

import (
	"errors"
	"fmt"
	"os"
	"regexp"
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

// Parse parses a command line. See [CheckPositional] and [UsageError] for its errors.
func Parse(parser *kong.Kong, args []string) (*kong.Context, error) {
	k, err := parser.Parse(args)
	var positional []string
	traced := k
	if parse, ok := errors.AsType[*kong.ParseError](err); ok {
		traced = parse.Context
		if extra, ok := strings.CutPrefix(err.Error(), "unexpected argument "); ok {
			positional = append(positional, extra)
		}
	}
	if err := CheckPositional(append(positionalsOf(traced), positional...)...); err != nil {
		return nil, err
	}
	if err != nil {
		return nil, UsageError(err)
	}
	return k, nil
}

// positionalsOf returns the positional arguments, except for a command line that is passed on. k may be nil.
func positionalsOf(k *kong.Context) (all []string) {
	if k == nil {
		return nil
	}
	for _, p := range k.Path {
		if p.Positional == nil || p.Positional.Name == "command" {
			continue
		}
		switch value := k.Value(p).Interface().(type) {
		case string:
			all = append(all, value)
		case []string:
			all = append(all, value...)
		}
	}
	return all
}

var assignment = regexp.MustCompile(`^([A-Za-z_][-\w.\[\]]*)=`)

// CheckPositional refuses an argument of the form PATH=VALUE that is not a file. Any other error about it would repeat the value,
// which may be a secret whatever its name.
func CheckPositional(args ...string) error {
	for _, arg := range args {
		if m := assignment.FindStringSubmatch(arg); m != nil {
			if _, err := os.Stat(arg); err != nil {
				return exit.BadInput(fmt.Errorf("the argument %s=… is not a file, and follows no flag: each scenario field needs its own --set", m[1]))
			}
		}
	}
	return nil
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
