package project

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis/stats"
	"nines/internal/humanize"
)

// extraEpisodes is the number of additional fault injections that the advice on what to measure next
// assumes. In virtual time, that many take only minutes.
const extraEpisodes = 100

// minGain is the fraction by which more episodes must lower an upper bound to be worth advising.
const minGain = 0.05

// advice suggests what to measure next, sorted by how much it could lower the upper bound on yearly
// downtime.
func advice(p *Projection, terms []term) []Advice {
	var out []Advice
	add := func(class string, aim Aim, less Figure, format string, args ...any) {
		out = append(out, Advice{Class: class, Aim: aim, What: fmt.Sprintf(format, args...), Less: less})
	}
	for _, u := range p.Unmeasured {
		switch {
		case u.Rate.Mid == 0:
		case slices.Contains(p.NA, u.Class):
			add(u.Class, Hidden, Figure(orInf(u.AtWorst)), "could not be injected: use a host that supports it, or give it a rate of 0 if it cannot happen. At worst it costs %s", atWorst(u.AtWorst))
		default:
			add(u.Class, Hidden, Figure(orInf(u.AtWorst)), "was not measured: inject %s. At worst it costs %s", humanize.Either(u.Faults), atWorst(u.AtWorst))
		}
	}
	for i := range terms {
		same := sameEpisodes(terms, i)
		if len(same) == 0 {
			continue
		}
		var names []string
		var sumLeast, sumMost, sumExpected, sumThen, sumBest, sumUnresolved float64
		for _, t := range same {
			from, to := t.year(Mid)
			names = append(names, t.class.Name)
			sumLeast, sumMost, sumThen = sumLeast+from, sumMost+to, sumThen+t.upperAfterMore(to)
			sumExpected, sumBest, sumUnresolved = sumExpected+t.byScenario[Mid].total(), sumBest+t.best.total(), sumUnresolved+t.class.Rate.Mid*t.unresolved
		}
		t, class, faults := same[0], strings.Join(names, ", "), humanize.Either(same[0].faults)
		least, most, then := distinct(sumLeast), distinct(sumMost), distinct(sumThen)
		mayRecover := t.fit.B > 0 && t.longest > 0 && t.fit.Lasted > t.fit.noQuorum
		switch {
		case t.fit.Presumed && t.fit.Some > 0 && t.class.Repair != nil:
			add(class, Hidden, most-distinct(sumExpected), "has outages that may have lasted until the fault was healed: give the duration of %s. At worst it costs %s",
				faults, atWorst(most))
		case t.fit.noQuorum > 0 && t.class.Repair == nil:
			add(class, Hidden, most-least, "leaves no quorum until its repair: give its repair time in the rates")
		case mayRecover && (!negligible(sumUnresolved, sumBest) || sumUnresolved > sumMost-sumThen):
			add(class, Hidden, most-least, "was unavailable until healed in %s: inject %s for longer, such as %s, to see whether the service recovers by itself. It costs %s to %s",
				humanize.Count(t.fit.Lasted-t.fit.noQuorum, "episode"), faults, Duration(t.longerFault()), Duration(float64(least)), atWorst(most))
		case most-then > minGain*most:
			add(class, Tighter, most-then, "%d more episodes of %s would lower its worst case from %s to %s", extraEpisodes, faults, Duration(float64(most)), atWorst(then))
		}
	}
	slices.SortStableFunc(out, func(a, b Advice) int { return cmp.Compare(b.Less, a.Less) })
	return out
}

// sameEpisodes returns the terms with a non-zero rate that are based on the same episodes as term i. It
// returns nil if an earlier term is based on them too.
func sameEpisodes(terms []term, i int) (out []*term) {
	if terms[i].fit == nil {
		return nil
	}
	for j := range terms {
		if t := &terms[j]; t.fit != nil && slices.Equal(t.faults, terms[i].faults) {
			if j < i {
				return nil
			}
			if t.byScenario[Mid].rate > 0 {
				out = append(out, t)
			}
		}
	}
	return out
}

// longerFault suggests a fault duration, in seconds, that would show how the censored outages end. It
// is the mean repair time, within two to ten times the longest injected fault.
func (t *term) longerFault() float64 {
	d := extrapolationFactor * t.longest
	if r := t.class.Repair; r != nil {
		d = min(d, max(r.Mean(), 2*t.longest))
	}
	return d
}

// upperAfterMore estimates a class's upper bound after extraEpisodes more episodes like the measured
// ones.
func (t *term) upperAfterMore(most float64) float64 {
	n, expected := t.fit.N, t.byScenario[Mid].total()
	left := math.Sqrt(float64(n) / float64(n+extraEpisodes))
	if t.fit.B == 0 {
		left = stats.UpperIfNone(n+extraEpisodes, Level) / stats.UpperIfNone(n, Level)
	}
	return expected + max(0, most-expected)*left
}

func atWorst(f Figure) string {
	if math.IsNaN(float64(f)) {
		return "an unknown amount, because the rates give no repair time for it"
	}
	return Duration(float64(f)) + " a year"
}

func listed(names []string) string {
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}
