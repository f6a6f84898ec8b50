package faultgrid

import (
	"fmt"
	"hash/fnv"
	"math"
	"strconv"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

const (
	unsupported = "n/a"
	unmeasured  = "n/m"
)

// Seconds formats the outage of a cell, without its unit.
func Seconds(c view.FaultCell) string {
	v := c.Outage
	switch {
	case c.Unsupported != "":
		return unsupported
	case !v.Present():
		return unmeasured
	case v.Under() > 0:
		return "<" + humanize.Digits(humanize.RoundUp(v.Under()/1000, 1))
	}
	seconds := v.Estimate / 1000
	text := humanize.Three(seconds)
	if seconds >= 0.01 && seconds < 1 {
		text = strconv.FormatFloat(seconds, 'f', 2, 64)
	}
	if v.Censored {
		return "≥" + text
	}
	return text
}

// Marks says whether the system failed to recover, served few requests although it was up, left a replica behind,
// lost writes, or had no leader to hit.
func Marks(c view.FaultCell) (marks string) {
	for _, t := range Traits(c) {
		mark, _ := t.symbol()
		marks += mark
	}
	return marks
}

// Letters names the groups of a cell: a to z, and then a2 to z2 and so on.
func Letters(c view.FaultCell) (letters string) {
	const alphabet = 26
	for _, g := range c.Groups {
		letters += string(rune('a' + g%alphabet))
		if g >= alphabet {
			letters += strconv.Itoa(1 + g/alphabet)
		}
	}
	return letters
}

// Good formats the good requests as a whole percentage, which is 0 or 100 only if that is exact. It returns "" if they
// were not measured.
func Good(c view.FaultCell) string {
	switch percent := 100 * c.Good.Estimate; {
	case !c.Good.Present():
		return ""
	case percent > 0 && percent < 1:
		return "<1%"
	case percent > 99 && percent < 100:
		return ">99%"
	default:
		return fmt.Sprintf("%.0f%%", percent)
	}
}

// Shading returns the opacity of a cell's colour, which leaves its text legible. It grows with the square root of the
// outage, so that a failover stands out both from no outage and from the longest of the table.
func Shading(t *view.FaultTable) func(view.FaultCell) float64 {
	const darkest = 0.5
	longest := 0.0
	for _, c := range Cells(t) {
		if c.Outage.Present() {
			longest = max(longest, c.Outage.Estimate)
		}
	}
	return func(c view.FaultCell) float64 {
		if !(c.Outage.Estimate > 0) {
			return 0
		}
		return darkest * math.Sqrt(c.Outage.Estimate/longest)
	}
}

// Anchor identifies a fault on the timeline of a trial. It does not depend on the other trials of the page, so other
// pages can link to it.
func Anchor(trial *analysis.Summary, f view.Fault) string {
	h := fnv.New64a()
	fmt.Fprintln(h, trial.Facts.Trial, trial.Facts.System, trial.Facts.Repeat, f.Spec, float64(f.For))
	return "timeline-" + strconv.FormatUint(h.Sum64(), 36)
}
