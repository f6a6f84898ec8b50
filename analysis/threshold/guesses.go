package threshold

import (
	"slices"
	"strconv"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/internal/humanize"
)

// doubtGuesses withholds a pass that may depend on a guess of which requests of a log write. Any other such result
// names the guess. Only nines analyze has the requests, with which it can try the other guesses.
func (c *Threshold) doubtGuesses(r *Result, from []*group) {
	for _, g := range from {
		for _, t := range g.trials {
			matters := c.Left.dependsOnKinds(t) || c.Right != nil && c.Right.dependsOnKinds(t)
			why := guessIn(t)
			switch {
			case why == "" || !matters:
				continue
			case r.Status == Pass:
				r.withhold(why)
			default:
				r.Detail += "; " + why
			}
			return
		}
	}
}

// dependsOnKinds reports whether the term's value could be worse if other requests were the writes.
func (t *Term) dependsOnKinds(trial *analysis.Summary) bool {
	switch t.Metric.ID {
	case metric.PartialOutage, metric.PartialOutageShare: // they leave out the outages of one kind
		return len(trial.ByKind) > 1
	case outcome:
		return true
	}
	return t.Metric.Stream.HasOneKind() || t.Metric.Needs(metric.Writes|metric.WorkloadReads|metric.WorkloadWrites)
}

// mappedLog is the format of a log whose columns the user has named.
const mappedLog = "csv"

// guessIn says what was guessed about a log, or returns "".
func guessIn(t *analysis.Summary) string {
	const listed = 3
	e := t.Facts.Elsewhere
	if e == nil || e.Guessed == nil {
		return ""
	}
	// If a log has only one operation, such as a script of pgbench, a threshold on writes can mean no other.
	if slices.Equal(e.Guessed, e.Labels) && len(e.Labels) == 1 && mayHaveWritten(t) {
		return ""
	}
	hasNoNames := e.Labels == nil && slices.Equal(e.Guessed, []string{""})
	if e.Format == mappedLog && hasNoNames {
		return "the log does not say which requests write (pass --columns with method=COLUMN, or --reads or --writes, to nines analyze)"
	}
	which := "which requests write"
	if !slices.Contains(e.Guessed, "") {
		var names []string
		for _, name := range e.Guessed {
			names = append(names, strconv.Quote(name))
		}
		which = "whether the requests " + humanize.Some(names, listed) + " write"
	}
	return "the log does not say " + which + " (pass --reads or --writes to nines analyze)"
}
