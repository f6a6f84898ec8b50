package criterion

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/internal/base/shellword"
	"nines/results"
)

// Warnings returns the mistakes in a condition that its own syntax accepts for compatibility, and that another
// syntax refuses. trials is nil if they are not known yet.
func Warnings(text string, failOn bool, trials []PlannedTrial) (all []string) {
	c, strict, err := parseAny(text, failOn)
	if err != nil || c.CheckBound() != nil { // the condition is refused
		return nil
	}
	same := c
	same.Dialect = Threshold
	if meant := c.Inverse(); meant != "" {
		all = append(all, fmt.Sprintf("states what must HOLD: the command passes if it is true, and fails if it is false. To fail when it is true, use: --threshold %s", shellword.Quote(meant)))
	}
	if strict != "" {
		t, err := Parse(strict, Threshold)
		if err == nil {
			err = t.CheckBound()
		}
		if err != nil {
			all = append(all, fmt.Sprintf("is read as '%s'. It would be refused as a threshold: %v", same, err))
		}
	}
	if trials != nil && c.Check(trials) == nil {
		if err := cmp.Or(same.Check(trials), c.checkResolution(trials)); err != nil {
			all = append(all, "cannot pass: "+err.Error())
		}
	}
	return all
}

// parseAny parses a threshold or any form of --fail-on. strict is the same text in the syntax of a threshold,
// if the form has looser rules.
func parseAny(text string, failOn bool) (c Criterion, strict string, err error) {
	switch {
	case !failOn:
		c, err = Parse(text, Threshold)
	case HasOperator(text):
		c, err = Parse(text, Limit)
		strict = text
	case changeSyntax.MatchString(strings.TrimSpace(text)):
		c, err = ParseChange(text)
		strict = changeAsThreshold(text)
	default:
		c, err = ParseWatch(text, nil)
	}
	return c, strict, err
}

// Inverse returns the threshold that was probably meant by a criterion that states the bad case, such as
// "gap_max > 500ms". It returns "" if the criterion does not read that way.
func (c *Criterion) Inverse() string {
	meant := *c
	meant.Dialect = Threshold
	meant.Left.Median = c.Left.Median && c.Dialect == Threshold
	accepts := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(c.Words, w) })
	}
	switch better := c.Left.Metric.Better; {
	case c.Right != nil || c.Op == Equal && c.Words == nil:
		return ""
	case c.Left.Metric.ID == verdict && !accepts(string(analysis.VerdictOK)):
		meant.Words = []string{string(analysis.VerdictOK)}
	case c.Left.Metric.ID == outcome && !accepts(string(analysis.Recovered), string(analysis.Unharmed)):
		meant.Words = []string{string(analysis.Recovered), string(analysis.Unharmed)}
	case better == results.Less && !c.Op.upper(), better == results.More && c.Op.upper():
		meant.Op = map[Operator]Operator{Greater: AtMost, AtLeast: Less, Less: AtLeast, AtMost: Greater}[c.Op]
		if c.Left.Metric.Unit == metric.Ratio && c.constant() && c.Amount > 1 { // a percentage without its % sign
			meant.Amount /= 100
		}
	default:
		return ""
	}
	return meant.String()
}
