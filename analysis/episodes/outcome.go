package episodes

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/stats"
)

// An Outcome summarizes the episodes of a group that have the same ending.
type Outcome struct {
	downtime.Outcome     // each value is the median over the episodes
	Episodes         int `json:"episodes"`
}

// Outcomes lists outcomes, the most frequent first.
type Outcomes []Outcome

// SumUp groups the outcomes of episodes by their ending.
func SumUp(all []downtime.Outcome) (out Outcomes) {
	by := map[analysis.Ending][]downtime.Outcome{}
	for _, o := range all {
		by[o.Ending] = append(by[o.Ending], o)
	}
	delete(by, "") // the ending is empty in trials without probes
	for ending, list := range by {
		out = append(out, Outcome{medianOutcome(ending, list), len(list)})
	}
	slices.SortFunc(out, func(a, b Outcome) int {
		return cmp.Or(cmp.Compare(b.Episodes, a.Episodes), cmp.Compare(a.Ending, b.Ending))
	})
	return out
}

func medianOutcome(ending analysis.Ending, list []downtime.Outcome) downtime.Outcome {
	var after, timeouts, changes, newLeaders []float64
	censored, shortestCensored := 0, math.Inf(1)
	for _, o := range list {
		after, timeouts = append(after, float64(o.After)), append(timeouts, float64(o.Timeouts))
		if o.Changes != nil {
			changes = append(changes, float64(*o.Changes))
		}
		if o.NewLeaders != nil {
			newLeaders = append(newLeaders, float64(*o.NewLeaders))
		}
		if o.Censored {
			censored++
			shortestCensored = min(shortestCensored, float64(o.After))
		}
	}
	out := downtime.Outcome{
		Ending: ending, After: analysis.MS(stats.Median(after)), Timeouts: analysis.MS(stats.Median(timeouts)),
	}
	if out.Censored = shortestCensored <= float64(out.After); ending == downtime.UntilHealed { // an outage that lasts until healing counts as censored if most of its episodes are
		out.Censored = 2*censored > len(list)
	}
	if len(changes) > 0 {
		n := int(stats.Median(changes))
		out.Changes = &n
	}
	if len(newLeaders) > 0 {
		out.NewLeaders = new(int(stats.Median(newLeaders)))
	}
	return out
}

func outcomes(used []Observation) Outcomes {
	var all []downtime.Outcome
	for i := range used {
		all = append(all, used[i].Outcome)
	}
	return SumUp(all)
}

// String describes the outcomes in one line, or returns "" if there are none.
func (all Outcomes) String() string {
	var parts []string
	for _, o := range all {
		text := o.String()
		if len(all) > 1 {
			text = fmt.Sprintf("%d %s", o.Episodes, text)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, ", ")
}
