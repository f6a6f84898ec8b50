package plot

import (
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// basis formats [Chart.Basis] from the sample size, the confidence interval and the time resolution.
func basis(n, interval, resolution string) string {
	return "n = " + n + ". " + interval + ". Resolution: " + resolution + "."
}

const noInterval = "No confidence interval is drawn"

// singleTrialBasis returns the basis of a chart that shows one trial of a system.
func singleTrialBasis(s System, t *analysis.Summary, resolution string) string {
	n := fmt.Sprintf("%d requests in %s%s", t.Counts.Due, partOf(t), trialCountText(view.CountTrials(s.Trials)))
	if t.Facts.Shared != nil {
		n += ", on a machine shared with other trials"
	}
	return basis(n, noInterval, resolution)
}

// partOf returns the words that precede a trial if only one of its parts is drawn.
func partOf(t *analysis.Summary) string {
	if results.IsWholeTrial(&t.Facts) {
		return ""
	}
	return fmt.Sprintf("part %d of ", results.PartNumber(&t.Facts))
}

func trialCountText(trials int) string {
	if trials == 1 {
		return "1 trial"
	}
	return fmt.Sprintf("1 of %d trials", trials)
}

// trialsEach describes the number of trials per system.
func trialsEach(systems []System) string {
	return countRange(systems, "trial", func(s System) int { return view.CountTrials(s.Trials) })
}

// operationsEach describes the number of scheduled requests per system, over its trials.
func operationsEach(systems []System) string {
	return countRange(systems, "request", func(s System) int {
		n := 0
		for _, t := range s.Trials {
			n += int(t.Counts.Due)
		}
		return n
	})
}

func countRange(systems []System, what string, of func(System) int) string {
	least, most := math.MaxInt, 0
	for _, s := range systems {
		n := of(s)
		least, most = min(least, n), max(most, n)
	}
	return humanize.Counts(least, most, what)
}

// probePeriod describes the resolution of outages, which is the longest probe period of the systems.
func probePeriod(systems []System) string {
	longest := 0.0
	for _, s := range systems {
		for _, t := range s.Trials {
			if t.Gaps.Measured {
				longest = max(longest, float64(t.Gaps.Resolution))
			}
		}
	}
	if longest == 0 {
		return "none, because there were no probes"
	}
	return "one probe period, " + formatMS(longest)
}

// of completes a chart of some systems: it says which of them ran in virtual time, because a chart may be shared
// without its report.
func (c Chart) of(systems ...System) Chart {
	var virtual []string
	for _, s := range systems {
		if slices.ContainsFunc(s.Trials, func(t *analysis.Summary) bool { return t.Facts.Virtual }) {
			virtual = append(virtual, s.Name)
		}
	}
	c.Caption = virtualNote(virtual, len(systems)) + c.Caption
	return c
}

// virtualNote returns the first sentence of a caption, given the names of the systems that ran in virtual time.
func virtualNote(virtual []string, systems int) string {
	switch len(virtual) {
	case 0:
		return ""
	case systems:
		return simulated + ". "
	}
	return simulated + ": " + sanitize(humanize.All(virtual)) + ". "
}

const simulated = "Simulated in virtual time"
