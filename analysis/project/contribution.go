package project

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"nines/analysis/stats"
	"nines/results/measure/faultexpr"
)

// A costModel is the rate and outage distribution of a class in one scenario.
type costModel struct {
	rate         float64 // faults per year
	mean, square float64 // mean and mean square of an outage
	pOutage      float64 // probability that a fault causes an outage
	draw         func(*rand.Rand) float64
}

// total returns the expected sum of the outages in a year.
func (l *costModel) total() float64 { return l.rate * l.mean }

// A term is one class's contribution to the yearly downtime.
type term struct {
	class      Class
	fit        *Fit // nil if the class is computed rather than measured
	faults     []string
	note       string
	byScenario [3]costModel
	best       costModel // the best case that the episodes allow
	worst      costModel // the worst case that the episodes allow
	// ceiling draws the costs of the [worstCase], in which no measured outage is shortened or left out.
	ceiling costModel
	// lo and hi are draws of the lower and upper bound of a fault's mean cost. They are nil if the class is
	// computed rather than measured.
	lo, hi []float64
	until  stats.Interval // of the fraction of faults whose outage lasts until the repair
	// confidence is nil if the class is computed, or has too few episodes to show their spread. Then lo and hi
	// stand in for it.
	confidence *confidence
	// initial is the mean measured length of the initial outages, and shortened their mean if the repair
	// ends them.
	initial, shortened float64
	// omitted is how much measured downtime the estimate of a fault's mean cost lacks, in seconds.
	omitted float64
	// unresolved is how much of a fault's mean cost, in seconds, depends on how censored outages would
	// have ended. More episodes of the same length do not reduce it.
	unresolved float64
	longest    float64 // the duration of the longest injected fault; 0 if unknown
}

// terms returns the classes that the episodes measure for one of [System.kinds], and the others.
func (s *System) terms(kind string, t Table, classes []Class, seed uint64) (terms []term, missing []Unmeasured, err error) {
	episodes := s.kinds()[kind]
	for _, c := range classes {
		own, excluded := matching(episodes, c.Matches), matching(s.excluded, c.Matches)
		// An unresponsive host takes longer to detect than a crashed process. If host-down faults were
		// measured, exclude the crashes, which are only a substitute for them.
		if hostDown := matching(own, isHostDown); len(hostDown) > 0 {
			excluded = append(excluded, matching(own, func(fault string) bool { return !isHostDown(fault) })...)
			own = hostDown
		}
		s.markQuorumLosses(c, kind, own)
		s.markQuorumLosses(c, kind, excluded)
		if len(own) == 0 {
			missing = append(missing, newUnmeasured(c, excluded))
			continue
		}
		names := faultsOf(own)
		slices.Sort(names)
		terms = append(terms, newTerm(c, own, excluded, names, s.Resolution, randFor(seed, s.Name+"\n"+strings.Join(names, "\n"))))
	}
	if err := checkDisjoint(t, terms); err != nil {
		return nil, nil, err
	}
	if o, ok := s.overlap(t); ok {
		terms = append(terms, o)
	}
	return terms, missing, nil
}

func isHostDown(fault string) bool { return faultexpr.HasKind(fault, "host-down") }

// matching returns the episodes of the faults that match.
func matching(episodes []Episode, match func(fault string) bool) (out []Episode) {
	for _, e := range episodes {
		if match(e.Fault) {
			out = append(out, e)
		}
	}
	return out
}

// checkDisjoint requires any two classes to have either identical or disjoint episodes. Otherwise the
// correlation between their errors would be unknown.
func checkDisjoint(t Table, terms []term) error {
	for i, a := range terms {
		for _, b := range terms[:i] {
			if slices.Equal(a.faults, b.faults) {
				continue
			}
			for _, name := range a.faults {
				if slices.Contains(b.faults, name) {
					return fmt.Errorf("%s: episodes of %s would count for both %q and %q, whose faults overlap only in part: give the two classes identical or disjoint faults",
						t.Name, name, b.class.Name, a.class.Name)
				}
			}
		}
	}
	return nil
}

const noRepair = "the rates give no repair time: the worst case assumes ten times the longest measured fault"

func newTerm(c Class, episodes, excluded []Episode, names []string, resolution float64, rng *rand.Rand) term {
	f := NewFit(episodes)
	t := term{class: c, fit: &f, faults: names}
	if c.Repair == nil {
		t.note = noRepair
	}
	r := newRepairTimes(c.Repair, episodes)
	optimistic := observations(episodes, true)
	pessimistic := observations(episodes, c.Repair == nil)
	t.best, t.worst = newCostModel(outcomesOf(optimistic, truncated), r.usual), newCostModel(outcomesOf(pessimistic, withUnseen), r.worst)
	t.longest = longestFault(optimistic)
	t.unresolved = newCostModel(outcomesOf(pessimistic, extrapolated), r.worst).mean - newCostModel(outcomesOf(optimistic, truncated), r.worst).mean
	for _, s := range optimistic {
		if s.noQuorum { // its length is in doubt only if the repair time is
			t.unresolved += (r.worst.Mean() - r.usual.Mean()) / float64(len(optimistic))
		}
	}
	l := newCostModel(outcomesOf(optimistic, extrapolated), r.usual)
	for s := range t.byScenario {
		t.byScenario[s] = l
		t.byScenario[s].rate = c.Rate.at(Scenario(s))
	}
	t.best.rate, t.worst.rate = c.Rate.Mid, c.Rate.Mid
	w, worst := newWeights(len(episodes), rng), newWorstCase(c.Repair, episodes, excluded)
	t.setBounds(optimistic, r.usual, worst, w)
	if len(episodes) >= minEpisodes {
		t.confidence = newConfidence(w, leastCosts(optimistic, r.usual), worst.evident, resolution, worst.unseen)
	}
	if len(excluded) > 0 {
		t.omitted += max(0, t.ceiling.mean-stat.Mean(newWorstCase(c.Repair, episodes, nil).costs, nil))
	}
	return t
}

// setBounds draws the bounds of a fault's mean cost, and notes what separates the measured outages from
// the estimate.
func (t *term) setBounds(obs []observation, r Repair, worst worstCase, w weights) {
	least, lasted := bestCase(obs, r)
	unseenLasts := 1.0 // even a fault that is unlike any episode lasts until the repair, if it cannot leave a quorum
	if slices.ContainsFunc(obs, func(s observation) bool { return !s.inevitable }) {
		unseenLasts = 0
	}
	t.lo = w.means(least, unseenLasts*r.Mean())
	t.hi = w.means(worst.costs, worst.unseen)
	t.until = stats.Interval{Lo: low(w.means(lasted, unseenLasts)), Hi: high(w.means(worst.until, 1)), Level: Level}
	t.ceiling = newCostModel([]outcome{{untilRepair: true, cumulative: 1}}, Empirical(descending(worst.costs)[:len(obs)]))
	t.omitted = max(0, stat.Mean(least, nil)-t.byScenario[Mid].mean)
	for i := range obs {
		t.initial += obs[i].at / float64(len(obs))
		t.shortened += meanCapped(r, obs[i].at) / float64(len(obs))
	}
}

// cover raises the term's bounds to those of the same class as other requests saw it.
func (t *term) cover(other *term) {
	for k := range other.hi {
		t.lo[k] = max(t.lo[k], other.lo[k])
		t.hi[k] = max(t.hi[k], other.hi[k])
	}
	if other.ceiling.mean > t.ceiling.mean {
		t.ceiling = other.ceiling
	}
}

// minEpisodes is the number of episodes that a central estimate needs.
const minEpisodes = 3

// unknown returns how much the class's outages in a year may exceed the best case, at the mid rate, for
// reasons that rule out a central estimate: censoring, omitted outages, or too few episodes.
func (t *term) unknown() float64 {
	if t.fit != nil && (t.fit.N < minEpisodes || t.fit.LowerBound) {
		_, most := t.year(Mid)
		return most - t.best.total()
	}
	return t.class.Rate.Mid * (t.unresolved + t.omitted)
}

// negligible reports whether an unknown extra amount of downtime is too small to discredit an estimate.
func negligible(extra, estimate float64) bool { return estimate+extra <= distinctRatio*estimate }

// year returns the range of the sum of the class's outages in a year, in seconds.
func (t *term) year(s Scenario) (least, most float64) {
	l := &t.byScenario[s]
	if t.lo == nil {
		return l.total(), l.total()
	}
	return l.rate * min(l.mean, low(t.lo)), l.rate * max(l.mean, high(t.hi))
}

// cost converts the term to its exported form. all is the sum of a year's outages over all fault
// classes, at mid rates.
func (t *term) cost(all float64) Cost {
	least, most := t.year(Mid)
	yearly := func(s Scenario) Figure { return distinct(t.byScenario[s].total()) }
	estimate := estimateOf([]term{*t})
	c := Cost{
		Class: t.class.Name, Faults: t.faults, Rate: rates(t.class.Rate), How: t.class.How, Note: t.note, Planned: t.class.Planned,
		Mean: Figure(t.byScenario[Mid].mean), Low: yearly(Low), Expected: yearly(Mid), High: yearly(High),
		From: distinct(least), To: distinct(most), Undetermined: !negligible(t.unknown(), t.best.total()),
		Lo: estimate.Lo, Hi: estimate.Hi, Source: t.class.Source, Assumption: t.class.Assumption,
	}
	if all > 0 {
		c.Share = Figure(t.byScenario[Mid].total() / all)
	}
	if t.class.Repair != nil {
		c.Repair, c.Active = t.class.Repair.String(), Figure(t.class.Rate.Mid*t.class.Repair.Mean()/Year)
	}
	f := t.fit
	if f == nil {
		c.Bound = RepairBound
		return c
	}
	c.Episodes, c.Outages, c.Censored, c.Lasted = f.N, f.Some, f.Censored, f.Lasted
	c.Bound, c.Presumed, c.Why = f.Bound, f.Presumed, f.Why
	c.StdErr = Figure(t.byScenario[Mid].rate * deviation(t.lo, t.hi))
	if r := t.class.Repair; r != nil && f.Some == 0 {
		p := Figure(stats.UpperIfNone(f.N, Level))
		most := distinct(float64(p) * t.byScenario[Mid].rate * r.Mean())
		c.Share95, c.AtMost = &p, &most
	} else if r != nil && f.Presumed {
		worse := distinct(t.byScenario[Mid].rate * r.Mean())
		c.IfRepair = &worse
	}
	c.Until, c.UntilLo, c.UntilHi = Figure(f.B), Figure(t.until.Lo), Figure(t.until.Hi)
	return c
}
