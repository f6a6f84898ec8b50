package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"nines/internal/testenv"
)

const (
	// The failures share screenLines lines, but each gets at least its name and one line.
	screenLines = 40
	lineWidth   = 240
)

// IntegrationTests returns the top-level tests that the steps so far have turned off, wholly or in part, so that a
// later step can run exactly those.
func (r *Run) IntegrationTests() (names []TestName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, t := range r.ended {
		if strings.Contains(t.skip, testenv.Deferred) && !slices.Contains(names, t.topLevel()) {
			names = append(names, t.topLevel())
		}
	}
	return names
}

// Summarize prints what did not run, and each failed test with its assertion. leftOut describes the checks for which
// there was no step, and notRunFile gets the name of each skipped test. The failures come last, so that they are on
// the screen at the end, and in the tail of a CI log.
func (r *Run) Summarize(out io.Writer, leftOut []string, notRunFile string) (passed bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.steps == 0 {
		return false, errors.New("no step was run")
	}
	skips := r.skips()
	err = printNotRun(out, skips, leftOut, notRunFile)
	failed := printFailures(out, r.failures)

	skipped := map[TestName]bool{} // of each top-level test that has not failed: whether any part of it did not run
	for name, why := range skips {
		if top := name.topLevel(); !failed[top] {
			skipped[top] = skipped[top] || why != ""
		}
	}
	count := map[bool]int{}
	for _, isSkipped := range skipped {
		count[isSkipped]++
	}
	if len(skipped)+len(failed) > 0 {
		fmt.Fprintf(out, "\n%d passed, %d failed, %d skipped wholly or in part\n", count[false], len(failed), count[true])
	}
	return len(r.failures) == 0, err
}

// skips returns for each test why it was last skipped, or "" if any step ran it.
func (r *Run) skips() map[TestName]string {
	skips := map[TestName]string{}
	for _, t := range r.ended {
		if why, seen := skips[t.TestName]; !seen || why != "" {
			skips[t.TestName] = t.skip
		}
	}
	return skips
}

// printNotRun prints a line for each reason to skip tests, and writes their names to a file.
func printNotRun(out io.Writer, skips map[TestName]string, leftOut []string, file string) error {
	byReason := map[string][]string{}
	for name, why := range skips {
		if why != "" {
			byReason[why] = append(byReason[why], name.String())
		}
	}
	var notes []string
	var list strings.Builder
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		names := slices.Sorted(slices.Values(byReason[why]))
		for _, name := range names {
			fmt.Fprintf(&list, "%s: %s\n", name, why)
		}
		if len(names) > 1 {
			names[0] = fmt.Sprintf("%d tests", len(names))
		}
		notes = append(notes, names[0]+": "+why)
	}
	if notes = append(notes, leftOut...); len(notes) > 0 {
		fmt.Fprintf(out, "\nNot run (%s has the name of each test)\n  %s\n", file, strings.Join(notes, "\n  "))
	}
	return os.WriteFile(file, []byte(list.String()), 0o644)
}

// printFailures prints the first failure of each top-level test, package or command, and returns their names.
func printFailures(out io.Writer, all []failure) map[TestName]bool {
	failed := map[TestName]bool{}
	var first []failure
	for _, f := range all {
		if name := cmp.Or(f.topLevel(), TestName{Test: f.step}); !failed[name] {
			failed[name] = true
			first = append(first, f)
		}
	}
	if len(first) > 0 {
		fmt.Fprintln(out)
	}
	for _, f := range first {
		fmt.Fprintln(out, strings.TrimSpace("FAIL "+f.String()), "("+f.step+")")
		for _, line := range excerpt(f.cause, max(1, screenLines/len(first)-1)) {
			fmt.Fprintf(out, "    %.*s\n", lineWidth, strings.TrimSpace(line))
		}
	}
	return failed
}

// excerpt returns at most n lines. It keeps the first, because later errors often follow from them, and the last,
// because a message that quotes a command's output has the error at its end.
func excerpt(lines []string, n int) []string {
	if len(lines) <= n || n < 3 {
		return lines[:min(n, len(lines))]
	}
	head, tail := n/2, (n-1)/2
	return slices.Concat(lines[:head], []string{fmt.Sprintf("(%d more lines)", len(lines)-head-tail)}, lines[len(lines)-tail:])
}
