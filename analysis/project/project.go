package project

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/stat"

	"nines/internal/humanize"
)

var nan = math.NaN()

const maxYears = 10_000_000

var (
	errSLO   = errors.New("an SLO is a fraction of the year between 0 and 1, such as 0.9999")
	errYears = fmt.Errorf("want from 1 to %d simulated years", maxYears)
)

// Project projects one year of the system. It fails if an option is invalid, if the table does not fit
// the cluster, or if none of the table's classes was measured.
//
// If reads and writes were distinguished, the estimate is for whichever has more downtime, and the range
// covers both.
func Project(s System, t Table, o Options) (*Projection, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	classes, err := t.classes(s.Nodes, s.layout)
	if err := cmp.Or(err, s.checkRule()); err != nil {
		return nil, fmt.Errorf("project %s: %w", s.Name, err)
	}
	s.respell(classes)
	p := &Projection{System: s.Name, Nodes: s.Nodes, Modelled: s.Modelled, Resolution: Figure(s.Resolution), SLO: Figure(o.SLO), Rates: t.Name, LeftOut: s.LeftOut}
	p.Incomplete = o.Incomplete
	terms, err := p.setKinds(&s, t, classes, o.Seed)
	if err != nil {
		return nil, fmt.Errorf("project %s: %w", s.Name, err)
	}
	for sc, out := range map[Scenario]*Outlook{Low: &p.Low, Mid: &p.Mid, High: &p.High} {
		*out = outlook(terms, sc)
		out.Years = years(terms, sc, o)
	}
	p.Lost = s.loss(terms)
	p.setClasses(terms)
	p.setUnmeasured(&s, classes)
	p.setWarnings(&s, classes, terms)
	p.warnOfAssumedRule(&s, terms)
	p.warnOfContradictedRule(&s, classes)
	p.setRange()
	p.setEstimate(terms)
	p.setExpected(terms)
	p.setWidestClass(terms)
	p.Next = advice(p, terms)
	p.draws = drawsOf(terms)
	return p, nil
}

// The values of [Projection].Of.
const (
	Reads  = "reads"
	Writes = "writes"
)

// kinds returns the episodes as reads and writes saw them or, if those were not distinguished, as all
// requests did.
func (s *System) kinds() map[string][]Episode {
	kinds := map[string][]Episode{Reads: s.Reads, Writes: s.Writes}
	maps.DeleteFunc(kinds, func(_ string, episodes []Episode) bool { return episodes == nil })
	if len(kinds) == 0 {
		kinds[""] = s.Episodes
	}
	return kinds
}

// setKinds chooses the kind of request with the most downtime, and returns its terms, with bounds that
// cover the other kind.
func (p *Projection) setKinds(s *System, t Table, classes []Class, seed uint64) (worse []term, err error) {
	var all []term
	most := Figure(-1)
	kinds := s.kinds()
	for _, of := range slices.Sorted(maps.Keys(kinds)) {
		terms, missing, err := s.terms(of, t, classes, seed)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(terms, func(t term) bool { return t.fit != nil }) {
			return nil, s.nothingToProject(t)
		}
		year := outlook(terms, Mid)
		if of != "" {
			p.Kinds = append(p.Kinds, KindYear{of, year.Lo, year.Expected, year.Hi})
		}
		if year.Expected >= most {
			most, worse = year.Expected, terms
			p.Of, p.Unmeasured = of, missing
		}
		all = append(all, terms...)
	}
	for i := range worse {
		for j := range all {
			if all[j].class.Name == worse[i].class.Name && all[j].fit != nil && worse[i].fit != nil {
				worse[i].cover(&all[j])
			}
		}
	}
	return worse, nil
}

// nothingToProject explains why no class of the table was measured.
func (s *System) nothingToProject(t Table) error {
	if len(s.Episodes) == 0 && len(s.LeftOut) > 0 {
		return fmt.Errorf("no episode can be used, so remove the cause and measure again: %s", s.LeftOut[0])
	}
	const most = 4
	examples := t.faults()
	examples = examples[:min(len(examples), most)]
	return fmt.Errorf("no measured fault has a rate in %s (measured: %s). Inject or annotate a fault that has one, such as %s, "+
		"or pass your own rates with --rates", t.Name, listed(s.faults()), humanize.Either(examples))
}

func outlook(terms []term, s Scenario) Outlook {
	var sum, variance, outages float64
	for i := range terms {
		l := &terms[i].byScenario[s]
		sum += l.total()
		variance += l.rate * l.square
		outages += l.rate * l.pOutage
	}
	lo, hi := sums(terms, s)
	expected := distinct(sum)
	up := 1 - expected/Year // availability, which is also the fraction of an extra outage that overlaps no other
	return Outlook{
		Expected: expected, SD: up * Figure(math.Sqrt(variance)), StdErr: up * Figure(deviation(lo, hi)),
		Lo: distinct(min(sum, low(lo))), Hi: distinct(max(sum, high(hi))),
		Availability: up, Nines: Figure(Nines(float64(expected) / Year)), NoOutage: Figure(math.Exp(-outages)),
	}
}

// sums returns draws of the lower and upper bound of the expected sum of a year's outages.
func sums(terms []term, s Scenario) (lo, hi []float64) {
	lo, hi = make([]float64, numDraws), make([]float64, numDraws)
	for i := range terms {
		t := &terms[i]
		rate := t.byScenario[s].rate
		for k := range lo {
			if t.lo == nil {
				lo[k] += rate * t.byScenario[s].mean
				hi[k] += rate * t.byScenario[s].mean
				continue
			}
			lo[k] += rate * t.lo[k]
			hi[k] += rate * t.hi[k]
		}
	}
	return lo, hi
}

func (p *Projection) setClasses(terms []term) {
	p.Planned.Of = "planned work"
	var planned []term
	var all float64
	for i := range terms {
		all += terms[i].byScenario[Mid].total()
	}
	for i := range terms {
		c := terms[i].cost(all)
		p.LowerBound = p.LowerBound || c.Censored > 0 && c.Rate.Mid > 0
		p.Classes = append(p.Classes, c)
		if c.Planned {
			planned = append(planned, terms[i])
		}
		counted := terms[i].fit == nil || slices.ContainsFunc(terms[:i], func(t term) bool { return slices.Equal(t.faults, terms[i].faults) })
		if !counted {
			p.Episodes += terms[i].fit.N
		}
	}
	if len(planned) > 0 {
		o := outlook(planned, Mid)
		p.Planned = KindYear{p.Planned.Of, o.Lo, o.Expected, o.Hi}
	}
	slices.SortStableFunc(p.Classes, func(a, b Cost) int { return cmp.Compare(b.Expected, a.Expected) })
}

// setRange sets the overall range, adding the unmeasured classes to its upper end.
func (p *Projection) setRange() {
	for s, o := range map[Scenario]*Outlook{Low: &p.Low, Mid: &p.Mid, High: &p.High} {
		o.Worst = o.Hi
		for _, u := range p.Unmeasured {
			o.Worst = union(o.Worst, u.Worst(s))
		}
	}
	p.From, p.To, p.Worst, p.Ruled = p.Low.Lo, Figure(min(Year, orInf(p.High.Worst))), p.Mid.Worst, Figure(nan)
	if math.IsNaN(float64(p.High.Worst)) {
		p.Worst = Figure(nan)
	}
	if p.Quiet() {
		p.Ruled = p.Mid.Hi
	}
	p.MostNines, p.LeastNines = Figure(Nines(float64(p.From)/Year)), Figure(Nines(float64(p.To)/Year))
	switch budget := (1 - p.SLO) * Year; {
	case p.To <= budget && !p.open && p.Incomplete == "":
		p.SLOResult = SLOMet
	case p.From > budget:
		p.SLOResult = SLOMissed
	default:
		p.SLOResult = SLOInconclusive
	}
}

// setEstimate sets the central estimate, unless much of it rests on assumptions.
func (p *Projection) setEstimate(terms []term) {
	var known, unknown float64
	for i := range terms {
		known, unknown = known+terms[i].best.total(), unknown+terms[i].unknown()
	}
	p.Undetermined, p.Estimate = !negligible(unknown, known), Figure(nan)
	for _, u := range p.Unmeasured {
		unknown += orInf(u.Worst(Mid))
	}
	if known > 0 && negligible(unknown, known) {
		p.Estimate = p.Mid.Expected
	}
}

// setWidestClass finds the class that contributes the widest range.
func (p *Projection) setWidestClass(terms []term) {
	wider := func(class string, by float64) {
		if Figure(by) > p.By {
			p.Decides, p.By = class, Figure(by)
		}
	}
	for i := range terms {
		least, _ := terms[i].year(Low)
		_, most := terms[i].year(High)
		wider(terms[i].class.Name, float64(distinct(most)-distinct(least)))
	}
	for _, u := range p.Unmeasured {
		if u.Rate.High > 0 {
			wider(u.Class, min(Year, orInf(u.Worst(High))))
		}
	}
}

// newUnmeasured describes a class without episodes. At worst, each fault causes an outage until its repair,
// or costs as much as the worst of its excluded episodes.
func newUnmeasured(c Class, excluded []Episode) Unmeasured {
	u := Unmeasured{Class: c.Name, Faults: c.Faults, Rate: rates(c.Rate), AtWorst: Figure(nan), How: c.How, Source: c.Source, Assumption: c.Assumption, Planned: c.Planned, repair: nan}
	if c.Repair != nil {
		u.repair, u.Repair = newWorstCase(c.Repair, nil, excluded).unseen, c.Repair.String()
		u.AtWorst = distinct(c.Rate.Mid * u.repair)
	}
	return u
}

// setUnmeasured sorts the classes without episodes, and lists those that could not be injected and the
// measured faults that match no class.
func (p *Projection) setUnmeasured(s *System, classes []Class) {
	for _, u := range p.Unmeasured {
		if slices.ContainsFunc(s.NA, Class{Faults: u.Faults}.Matches) {
			p.NA = append(p.NA, u.Class)
		}
	}
	slices.SortStableFunc(p.Unmeasured, func(a, b Unmeasured) int {
		return cmp.Compare(orInf(b.AtWorst), orInf(a.AtWorst)) // an unknown cost sorts first
	})
	for _, name := range s.faults() {
		if rated(classes, name) {
			continue
		}
		var outages []float64
		for _, e := range matching(s.kinds()[p.Of], func(fault string) bool { return fault == name }) {
			outages = append(outages, e.Outage)
		}
		p.Unrated = append(p.Unrated, Unrated{Fault: name, Episodes: len(outages), Mean: Figure(stat.Mean(outages, nil))})
	}
}

func orInf(f Figure) float64 {
	if math.IsNaN(float64(f)) {
		return math.Inf(1)
	}
	return float64(f)
}

func (s *System) faults() []string { return faultsOf(s.Episodes) }

// faultsOf returns the distinct faults of the episodes.
func faultsOf(episodes []Episode) (out []string) {
	for _, e := range episodes {
		if !slices.Contains(out, e.Fault) {
			out = append(out, e.Fault)
		}
	}
	return out
}

func (t Table) faults() []string {
	var out []string
	for _, e := range t.Entries {
		out = append(out, slices.Concat(e.Faults, e.Leader, e.Follower)...)
	}
	return out
}

// source returns the reproducible random source for a scenario's simulated years.
func source(o Options, s Scenario) *rand.Rand { return rand.New(rand.NewPCG(o.Seed, uint64(s))) }
