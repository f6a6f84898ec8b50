package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/exit"
)

// Each flag of each command is given twice. A list keeps both values, and any other flag gets a warning.
func TestNoFlagIsDroppedSilently(t *testing.T) {
	parser := kong.Must(new(cli), cmdline.WithValueTypes())
	for _, command := range parser.Model.Leaves(true) {
		for _, f := range command.Flags {
			if f.IsBool() {
				continue
			}
			values, k := traceTwice(t, parser, command, f)
			var warning strings.Builder
			cmdline.WarnOfRepetitions(&warning, k)
			kept := fmt.Sprint(f.Target)
			isList := f.IsCumulative() || strings.Contains(f.Help, "repeated") || strings.Contains(f.Help, "pairs") || f.PlaceHolder == "URLS"
			keepsBoth := strings.Contains(kept, "11") && strings.Contains(kept, "22")
			warned := strings.Contains(warning.String(), "--"+f.Name)
			if isList && !keepsBoth || isList == warned {
				t.Errorf("%s --%s with %q: kept %s, with the warning %q", command.Path(), f.Name, values, kept, warning.String())
			}
		}
	}
}

// traceTwice gives a flag the first two values that have its syntax.
func traceTwice(t *testing.T, parser *kong.Kong, command *kong.Node, f *kong.Flag) ([]string, *kong.Context) {
	t.Helper()
	for _, values := range [][]string{{"11", "22"}, {"11s", "22s"}, {"a=11", "b=22"}, {"1/11", "1/22"}} {
		k, err := kong.Trace(parser, append(strings.Fields(command.Path()), "--"+f.Name, values[0], "--"+f.Name, values[1]))
		if err != nil || k.Error != nil {
			continue
		}
		if _, err := k.Apply(); err != nil {
			t.Fatal(err)
		}
		return values, k
	}
	t.Fatalf("%s --%s takes none of the test's values", command.Path(), f.Name)
	return nil, nil
}

func TestJoinEndpoints(t *testing.T) {
	for values, combines := range map[[2]string]bool{
		{"a:1,b:1", "c:1"}:       true,
		{"east=a:1", "west=b:1"}: true,
		{"postgresql://app@a/shop?sslmode=require", "postgresql://app@b/shop?sslmode=require"}: true,
		{"postgresql://app@a/shop", "b:5432"}:                                                  false,
		{"host=a dbname=shop", "host=b dbname=shop"}:                                           false,
		{"https://a:1", "http://b:1"}:                                                          false,
	} {
		if joined, err := cmdline.JoinEndpoints(values[0], values[1]); combines != (err == nil) {
			t.Errorf("%q: got %q, %v", values, joined, err)
		}
	}
}

func TestFlagsWithoutEffect(t *testing.T) {
	for line, flag := range map[string]string{
		"--duration 30s --set duration=40s": "--duration",
		"--endpoints=":                      "--endpoints",
		"--seed 1 --seed 2":                 "--seed",
	} {
		_, errs, code := nines(t, strings.Fields("run steady --systems null --dry-run "+line)...)
		if code != exit.OK || !strings.Contains(errs, "warning: "+flag) {
			t.Errorf("%s: exit code %d: %s", line, code, errs)
		}
	}
}
