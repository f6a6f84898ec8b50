package thresholdreport

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"nines/analysis/threshold"
	"nines/internal/humanize"
	"nines/internal/redact"
)

const width = 80

func label(s threshold.Status) string {
	return map[threshold.Status]string{threshold.Pass: "PASS", threshold.Fail: "FAIL", threshold.Inconclusive: "INCONCLUSIVE"}[s]
}

// name identifies a result. It has no measured value, so CI systems can follow it across builds.
func (r *Result) name() string {
	if r.Run != "" {
		return fmt.Sprintf("%s [%s: %s]", r.Threshold, r.Run, r.Subject)
	}
	return fmt.Sprintf("%s [%s]", r.Threshold, r.Subject)
}

// print lists each threshold with its measured value.
func (c *Checks) print(w io.Writer, secrets *redact.Secrets) {
	var listed []Result
	counts, column, heading := map[threshold.Status]int{}, 0, "Thresholds"
	for _, r := range c.results {
		if r.Threshold == regressionTest {
			heading = "Checks"
		}
		if counts[r.Status]++; !c.Quiet || r.Status != threshold.Pass {
			listed, column = append(listed, r), max(column, len(label(r.Status)))
		}
	}
	if len(listed) > 0 {
		fmt.Fprintf(w, "\n%s: %d passed, %d failed, %d inconclusive\n", heading, counts[threshold.Pass], counts[threshold.Fail], counts[threshold.Inconclusive])
	}
	for _, r := range listed {
		lead := fmt.Sprintf("  %-*s  ", column, label(r.Status))
		lines := wrap(secrets.Message(r.name()+": "+r.Detail), len(lead))
		if len(lines) > 1 {
			lines = append(wrap(secrets.Message(r.name()), len(lead)), wrap(secrets.Message(r.Detail), len(lead))...)
		}
		fmt.Fprintln(w, lead+strings.Join(lines, "\n"+strings.Repeat(" ", len(lead))))
	}
	if len(listed) > 0 {
		for _, note := range c.notes {
			fmt.Fprintln(w, strings.Join(wrap(secrets.Message(note), 0), "\n"))
		}
	}
	if len(c.results) > 0 { // repeat the warnings, which have scrolled away
		for _, text := range c.warned {
			c.printWarning(text)
		}
	}
}

func wrap(text string, indent int) []string {
	return humanize.Wrap(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text), width-indent)
}

// warn prints the likely mistakes in a threshold that it has not printed before. trials may be nil.
func (c *Checks) warn(t threshold.Threshold, trials []threshold.PlannedTrial) {
	for _, w := range t.Warnings(trials) {
		if text := fmt.Sprintf("WARNING: The threshold '%s' %s", t, w); !slices.Contains(c.warned, text) {
			c.warned = append(c.warned, text)
			c.printWarning(text)
		}
	}
}

// printWarning keeps a suggested flag on a line of its own, so that it can be pasted.
func (c *Checks) printWarning(text string) {
	prose, flag, suggests := strings.Cut(text, " --threshold ")
	lines := wrap(prose, 0)
	if suggests {
		lines = append(lines, "  --threshold "+flag)
	}
	fmt.Fprintf(c.warnings, "\n%s\n", strings.Join(lines, "\n"))
}
