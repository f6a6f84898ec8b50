package report

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"nines/internal/base/humanize"
	"nines/internal/test/testenv"
)

// A group is the tests that were left to another target for one reason.
type group struct {
	reason string // the skip message
	title  string
}

func groups() []group {
	return []group{
		{testenv.TooSlow, "slow tests, which make ci runs"},
		{testenv.Deferred, "integration tests, which make ci runs"},
		{testenv.RandomSearch, "random searches, which make test-all runs"},
		{testenv.NeedsIdleMachine, "tests that need an idle machine, which make accuracy runs"},
	}
}

// printNotRun lists the tests that did not run, wholly or in part, and then the checks that had no step. The
// screen has the packages of each group, and a file has the names of all its tests.
func (r *Run) printNotRun(out io.Writer, results []test, leftOut []string) error {
	var notes []string
	var file strings.Builder
	for _, t := range results {
		for _, why := range skipReasons(t) {
			line := fmt.Sprintf("%s %s: %s", t.Package, t.Name, why)
			fmt.Fprintln(&file, line)
			isGrouped := slices.ContainsFunc(groups(), func(g group) bool { return g.reason == why })
			if !isGrouped {
				notes = append(notes, line)
			}
		}
	}
	for _, g := range groups() {
		notes = append(notes, r.describe(g, results)...)
	}
	notes = append(notes, leftOut...)
	if len(notes) == 0 {
		return nil
	}
	path := r.path(notRunFile)
	fmt.Fprintf(out, "\nNot run (%s has the name of each test)\n  %s\n", relative(path), strings.Join(notes, "\n  "))
	return os.WriteFile(path, []byte(file.String()), 0o644)
}

// skipReasons returns why a test or its subtests did not run.
func skipReasons(t test) []string {
	if t.Action == "skip" && len(t.NotRun) == 0 {
		return []string{t.Skip}
	}
	return t.NotRun
}

// describe returns the lines that count the tests of a group, in total and by package.
func (r *Run) describe(g group, results []test) []string {
	const width = 100
	var packages []string
	count := map[string]int{}
	total := 0
	for _, t := range results {
		if !slices.Contains(t.NotRun, g.reason) {
			continue
		}
		if count[t.Package] == 0 {
			packages = append(packages, t.Package)
		}
		count[t.Package]++
		total++
	}
	if total == 0 {
		return nil
	}
	var entries []string
	for _, p := range packages {
		entries = append(entries, fmt.Sprintf("%s (%d)", strings.TrimPrefix(p, r.module.Path+"/"), count[p]))
	}
	lines := []string{fmt.Sprintf("%s: %d", g.title, total)}
	for _, line := range humanize.WrapWords(entries, "", func(line string) bool { return len(line) <= width }) {
		lines = append(lines, "    "+line)
	}
	return lines
}
