package thresholdreport

import (
	"slices"

	"nines/analysis"
	"nines/analysis/threshold"
)

// An Alternative is a request log under another guess of which requests write.
type Alternative struct {
	Assumption string // continues "if"
	Analyze    func() (analysis.Summary, error)
}

// SetAlternatives gives the alternatives to the only trial. Without them, no threshold passes that may depend
// on a guess.
func (c *Checks) SetAlternatives(all []Alternative) {
	if c != nil {
		c.alternatives = all
	}
}

// decide evaluates a threshold. A result that may depend on a guess stands if no alternative contradicts it.
func (c *Checks) decide(t threshold.Threshold, trials, baseline []analysis.Summary) []threshold.Result {
	doubted := t.Evaluate(trials, baseline)
	if c.alternatives == nil {
		return doubted
	}
	results := t.Evaluate(trusting(trials[0]), nil)
	if slices.Equal(results, doubted) { // the metric does not tell reads from writes
		return results
	}
	for i, r := range results {
		if r.Status == threshold.Inconclusive {
			results[i] = doubted[i]
		} else if why := c.contradiction(t, r); why != "" {
			results[i].Status = threshold.Inconclusive
			results[i].Detail = doubted[i].Detail + "; " + why
		} else if r.Status == threshold.Pass {
			results[i].Detail += "; it also holds for the other guesses of which requests write"
		}
	}
	return results
}

// contradiction describes an alternative in which a passed threshold does not pass, or a breached one does. It returns
// "" if there is none.
func (c *Checks) contradiction(t threshold.Threshold, r threshold.Result) string {
	for _, a := range c.alternatives {
		summary, err := a.Analyze()
		if err != nil {
			return err.Error()
		}
		for _, other := range t.Evaluate(trusting(summary), nil) {
			// A threshold on writes implies that the log has some, and likewise for reads.
			lacksKind := other.Status == threshold.Inconclusive && len(summary.ByKind) == 1
			differs := (other.Status == threshold.Pass) != (r.Status == threshold.Pass)
			if other.Subject == r.Subject && differs && !lacksKind {
				return "if " + a.Assumption + ": " + other.Detail
			}
		}
	}
	return ""
}

// trusting returns a copy of a request log's summary in which the guesses count as facts.
func trusting(s analysis.Summary) []analysis.Summary {
	file := *s.Facts.Elsewhere
	file.Guessed = nil
	s.Facts.Elsewhere = &file
	return []analysis.Summary{s}
}
