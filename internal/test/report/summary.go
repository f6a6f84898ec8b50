package report

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

const (
	// The failures share screenLines lines, but each gets at least its name and one line.
	screenLines = 40
	lineWidth   = 240
)

// Summarize prints where the time went, what did not run, and each failed test with its assertion. leftOut
// describes the checks for which there was no step. The failures come last, so that they are on the screen
// at the end, and in the tail of a CI log.
func (r *Run) Summarize(out io.Writer, leftOut []string) (passed bool, err error) {
	steps := r.ended()
	if len(steps) == 0 {
		return false, errors.New("no step was run")
	}
	usages, err := readUsages(r.path(usageFile))
	if err != nil {
		return false, err
	}
	printUsage(out, usageByPackage(usages, r.module))
	printSteps(out, steps)
	results := resultsByTest(steps)
	if err := r.printNotRun(out, results, leftOut); err != nil {
		return false, err
	}
	failures := printFailures(out, steps)
	count := map[string]int{}
	for _, t := range results {
		count[t.Action]++
	}
	if len(results) > 0 || failures > 0 {
		fmt.Fprintf(out, "\n%d passed, %d failed, %d skipped\n", count["pass"], failures, count["skip"])
	}
	return failures == 0, nil
}

func printSteps(out io.Writer, steps []step) {
	fmt.Fprintf(out, "\n%8s  %8s  %s\n", "Time", "CPU time", "Step")
	row := func(took, cpu time.Duration, name string) {
		fmt.Fprintf(out, "%6.0f s  %6.0f s  %s\n", took.Seconds(), cpu.Seconds(), name)
	}
	var cpu time.Duration
	for _, s := range steps {
		if len(s.Failures) > 0 {
			s.Name += ": FAILED"
		}
		row(s.Took, s.CPU, s.Name)
		cpu += s.CPU
	}
	row(elapsed(steps), cpu, "total")
}

// elapsed returns the time from the start of the first step to the end of the last. Steps can overlap.
func elapsed(steps []step) (total time.Duration) {
	first := slices.MinFunc(steps, func(a, b step) int { return a.Began.Compare(b.Began) })
	for _, s := range steps {
		total = max(total, s.Began.Sub(first.Began)+s.Took)
	}
	return total
}

// resultsByTest returns one result for each test, although several steps may have run it. A failure in any
// step counts, and a test is skipped only if no step ran it.
func resultsByTest(steps []step) (results []test) {
	index := map[testID]int{}
	for _, s := range steps {
		for _, t := range s.Tests {
			i, seen := index[testID{t.Package, t.Name}]
			if !seen {
				index[testID{t.Package, t.Name}] = len(results)
				results = append(results, t)
				continue
			}
			earlier := results[i]
			if t.Action == "skip" && (earlier.Action != "skip" || len(t.NotRun) == 0) {
				continue
			}
			if earlier.Action == "fail" {
				t.Action = "fail"
			}
			results[i] = t
		}
	}
	return results
}

// printFailures prints one entry for each top-level test that failed, and returns their number.
func printFailures(out io.Writer, steps []step) int {
	type entry struct {
		failure
		step string
		more int // further failures of the same top-level test
	}
	var entries []entry
	index := map[testID]int{}
	for _, s := range steps {
		for _, f := range s.Failures {
			name, _, _ := strings.Cut(f.Test, "/")
			id := testID{cmp.Or(f.Package, s.Name), name}
			if i, seen := index[id]; seen {
				entries[i].more++
				continue
			}
			index[id] = len(entries)
			entries = append(entries, entry{failure: f, step: s.Name})
		}
	}
	if len(entries) > 0 {
		fmt.Fprintln(out)
	}
	for _, e := range entries {
		title := strings.TrimSpace(fmt.Sprintf("%s %s", e.Package, e.Test))
		switch {
		case title == "":
			title = e.step
		case e.more > 0:
			title += fmt.Sprintf(" (%s, and %d more of its subtests or runs)", e.step, e.more)
		default:
			title += " (" + e.step + ")"
		}
		fmt.Fprintln(out, "FAIL", title)
		for _, line := range excerpt(e.Messages, max(1, screenLines/len(entries)-1)) {
			if runes := []rune(line); len(runes) > lineWidth {
				line = string(runes[:lineWidth]) + "..."
			}
			fmt.Fprintln(out, "    "+line)
		}
	}
	return len(entries)
}

// excerpt returns at most n lines of the messages. It keeps the first messages, because later ones often
// follow from them, and the last one, which ended the test. The lines are shared equally among them.
func excerpt(messages [][]string, n int) (kept []string) {
	const linesPerMessage = 3
	if most := max(min(n, 2), n/linesPerMessage); len(messages) > most {
		last := messages[len(messages)-1]
		messages = slices.Clone(messages[:most])
		if most > 1 {
			messages[most-1] = last
		}
	}
	for i, m := range messages {
		room := (n - len(kept)) / (len(messages) - i)
		switch {
		case len(m) <= room:
			kept = append(kept, m...)
		case room < linesPerMessage:
			kept = append(kept, m[:room]...)
		default: // a message that quotes a command's output has the error at its end
			head, tail := room/2, (room-1)/2
			kept = slices.Concat(kept, m[:head], []string{fmt.Sprintf("(%d more lines)", len(m)-head-tail)}, m[len(m)-tail:])
		}
	}
	return kept
}
