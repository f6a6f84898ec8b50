package threshold

import (
	"slices"

	"nines/analysis"
	"nines/internal/humanize"
	"nines/results"
)

// Warnings returns the likely mistakes in a threshold that is accepted. Each continues a sentence that starts with the
// threshold. trials is nil if they are not known yet.
func (c *Threshold) Warnings(trials []PlannedTrial) (all []string) {
	if meant := c.inverse(); meant != "" {
		all = append(all, "states what must HOLD: the command passes if it is true, and fails if it is false. To fail when it is true, use: --threshold "+humanize.ShellWord(meant))
	}
	if err := c.checkResolution(trials); err != nil {
		all = append(all, "cannot pass: "+err.Error())
	}
	return all
}

// inverse returns the threshold that was probably meant by a threshold that states the bad case, such as
// "gap_max > 500ms". It returns "" if the threshold does not read that way.
func (c *Threshold) inverse() string {
	meant := *c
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
	default:
		return ""
	}
	return meant.Canonical()
}
