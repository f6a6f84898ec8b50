package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/analysis/project"
	"nines/internal/humanize"
)

// yearly formats a downtime given in seconds. A projection is accurate to two digits at best.
func yearly(f project.Figure) string {
	if math.IsNaN(float64(f)) {
		return "unknown"
	}
	number, unit := humanize.Rough(math.Abs(float64(f)))
	if f < 0 {
		number = "-" + number
	}
	return number + unitSuffix(unit)
}

// yearlyRange formats a range of downtime. If both ends have the same unit, it is written once.
func yearlyRange(from, to project.Figure) string {
	number, unit := humanize.Rough(float64(from))
	switch _, other := humanize.Rough(float64(to)); {
	case from == to:
		return yearly(from)
	case from > 0 && unit == other:
		return number + " to " + yearly(to)
	}
	return yearly(from) + " to " + yearly(to)
}

// ninesRange formats a range of nines, rounded outwards so that it contains the whole range of downtime.
func ninesRange(least, most project.Figure) string {
	low, high := math.Floor(float64(least)*10)/10, math.Ceil(float64(most)*10)/10
	switch {
	case math.IsInf(low, 1):
		return "∞"
	case math.IsInf(high, 1):
		return fmt.Sprintf("at least %.1f", low)
	case low == high:
		return fmt.Sprintf("%.1f", low)
	}
	return fmt.Sprintf("%.1f to %.1f", low, high)
}

func ninesOf(downtime project.Figure) project.Figure {
	return project.Figure(project.Nines(min(1, float64(downtime)/project.Year)))
}

// probability formats a probability that was estimated by simulation, so values near 0 and 1 are not
// exact.
func probability(f project.Figure) string {
	switch x := float64(f); {
	case math.IsNaN(x):
		return "unknown"
	case x > 0 && x < 0.001:
		return "< 0.1%"
	case x < 1 && x > 0.999:
		return "> 99.9%"
	default:
		return humanize.Digits(100*x) + "%"
	}
}

// kindsDiffer reports whether read downtime and write downtime differ by more than 10%.
func kindsDiffer(p *project.Projection) bool {
	if len(p.Kinds) < 2 {
		return false
	}
	x, y := float64(p.Kinds[0].Expected), float64(p.Kinds[1].Expected)
	return math.Abs(x-y) > 0.1*max(x, y)
}

// unmeasured counts the classes of fault that happen but were not injected.
func unmeasured(p *project.Projection) (n int) {
	for _, u := range p.Unmeasured {
		if u.Rate.High > 0 {
			n++
		}
	}
	return n
}

// ProjectionHeadlines states each system's expected downtime, and then the worst case of all.
func ProjectionHeadlines(ps []*project.Projection) (all []Message) {
	for _, p := range ps {
		m := Message{Severity: view.Good, Label: p.System, Text: expectedSentence(p)}
		if e := p.Expected; p.Modelled || e.AtLeast || e.Extrapolated || e.Hi > 10*e.Lo || unmeasured(p) > 0 {
			m.Severity = view.Warning
		}
		all = append(all, m)
	}
	return append(all, worstYearMessages(ps)...)
}

func worstYearMessages(ps []*project.Projection) []Message {
	if len(ps) == 0 {
		return nil
	}
	return []Message{{Text: worstYearSentence(ps)}}
}

// ProjectionMessages begins the report of nines project: the comparison, the headlines, the answer on the SLO, and
// the warnings.
func ProjectionMessages(ps []*project.Projection) []Message {
	var result []Message
	if len(ps) > 1 {
		result = append(result, Message{Text: projectionResult(ps)})
	}
	return slices.Concat(incompleteProjection(ps), result, ProjectionHeadlines(ps), sloAnswer(ps), projectionWarnings(ps))
}

// incompleteProjection says what the runs lack. The projections of one command all state the same.
func incompleteProjection(ps []*project.Projection) []Message {
	if len(ps) == 0 {
		return nil
	}
	return Incomplete(ps[0].Incomplete)
}

// YearMessages introduces and lists the projections in the report of a run, if it has any.
func (r *Report) YearMessages() []Message {
	if len(r.Years) == 0 {
		return nil
	}
	intro := Message{Text: "Projected availability per year, with fault rates from the literature. To use your own rates, run nines project --rates."}
	return slices.Concat([]Message{intro}, ProjectionHeadlines(r.Years), unmeasuredWarnings(r.Years), assumptionWarnings(r.Years))
}

// builtinRates is the name of the table of fault rates that ships with nines.
const builtinRates = "built-in rates"

const yearlyLossNote = "Lost writes are given as the time in which that many writes arrive, assuming that faults last as long as the injected ones."

// ProjectionSummary is the summary of nines project.
func ProjectionSummary(ps []*project.Projection) Summary {
	s := Summary{Headline: slices.Concat(incompleteProjection(ps), []Message{{Text: projectionResult(ps)}}, worstYearMessages(ps), sloAnswer(ps)), Warnings: projectionWarnings(ps)}
	t := newTable("", 1, nameColumn("system"), numberColumn(expectedYearHeading), numberColumn("nines"), numberColumn(singleFaultsHeading), numberColumn("lost writes per year"))
	for _, note := range expectedYearNotes(ps) {
		t.note(note)
	}
	note := func(text string) {
		s.Warnings = appendNew(s.Warnings, Message{Severity: view.Info, Label: "Note", Text: text})
	}
	for _, p := range ps {
		t.add(text(p.System), expectedYearCell(p), expectedNinesCell(p), singleFaultsCell(p), text(yearlyLoss(p.Lost)))
		if text := decidingAssumptions(p); text != "" {
			note(text)
		}
		if kindsDiffer(p) {
			note(fmt.Sprintf("The downtime of %s is that of %s, which are down for longer.", p.System, p.Of))
		}
		if p.Rates == builtinRates {
			note("The fault rates come from the literature. Give your own with --rates FILE.")
		}
		if p.Modelled {
			note("Some outages were simulated in virtual time, in which CPU time is free or modeled.")
		}
	}
	if slices.ContainsFunc(ps, func(p *project.Projection) bool { return p.Lost != nil }) {
		t.note(yearlyLossNote)
	} else {
		t.drop(4)
	}
	if !slices.ContainsFunc(ps, mostlyOverlap) {
		t.drop(3)
	}
	if len(ps) > 0 && len(ps[0].Next) > 0 {
		s.Warnings = append(s.Warnings, Message{Severity: view.Info, Label: "Measure next", Text: ps[0].Next[0].Class + ": " + withFullStop(ps[0].Next[0].What)})
	}
	s.Tables = nonEmpty(t)
	return s
}

// decidingAssumptions states the rate and the repair time of the class with the largest uncertainty.
func decidingAssumptions(p *project.Projection) string {
	describe := func(rate project.Rates, repair, assumption string) string {
		text := fmt.Sprintf("The worst case depends most on %s. Assumed: %s faults per year; repair time: %s", p.Decides, rate, cmp.Or(repair, "not given"))
		if p.Rates != builtinRates && assumption != "" { // the report has the long assumptions of the built-in rates
			text += "; " + assumption
		}
		return withFullStop(text)
	}
	for _, c := range p.Classes {
		if c.Class == p.Decides && c.Episodes > 0 {
			return describe(c.Rate, cmp.Or(c.Repair, "not given, so at worst ten times the longest fault or outage"), c.Assumption)
		}
	}
	for _, u := range p.Unmeasured {
		if u.Class == p.Decides {
			return describe(u.Rate, u.Repair, u.Assumption)
		}
	}
	return ""
}

// sloAnswer says whether the systems meet the SLO.
func sloAnswer(ps []*project.Projection) []Message {
	if len(ps) == 0 {
		return nil
	}
	slo := fmt.Sprintf("The SLO of %.12g%% (%s of downtime per year)", 100*float64(ps[0].SLO), yearly((1-ps[0].SLO)*project.Year))
	by := map[project.SLOResult][]string{}
	for _, p := range ps {
		by[p.SLOResult] = append(by[p.SLOResult], p.System)
	}
	if len(by) > 1 {
		var parts []string
		for _, r := range []project.SLOResult{project.SLOMet, project.SLOMissed, project.SLOInconclusive} {
			if len(by[r]) > 0 {
				parts = append(parts, fmt.Sprintf("%s for %s", r, strings.Join(by[r], " and ")))
			}
		}
		return []Message{{Text: fmt.Sprintf("%s is, on average, %s.", slo, strings.Join(parts, "; "))}}
	}
	p, scope := ps[0], " by every system"
	if p.SLOResult == project.SLOInconclusive {
		return []Message{{Text: slo + " may be met or missed: the result is inconclusive."}}
	}
	if len(ps) == 1 {
		scope = ""
	}
	if len(ps) == 1 && unmeasured(p) == 0 {
		scope = fmt.Sprintf(", and %s of simulated years are within it", probabilityRange(p.High.Years.AtWorst, p.Low.Years.AtBest))
	}
	return []Message{{Text: fmt.Sprintf("%s is %s on average%s.", slo, p.SLOResult, scope)}}
}

func probabilityRange(from, to project.Figure) string {
	if probability(from) == probability(to) {
		return probability(from)
	}
	return probability(from) + " to " + probability(to)
}

// maxActive is the mean number of active faults of a class above which they often overlap, whereas
// episodes measure one fault at a time.
const maxActive = 0.5

// projectionWarnings returns the warnings of the projections. It adds the fault classes whose injections
// were too short to determine the downtime, and those with implausible rates.
func projectionWarnings(ps []*project.Projection) []Message {
	out := slices.Concat(unmeasuredWarnings(ps), unlikeWarnings(ps), assumptionWarnings(ps))
	warn := func(format string, args ...any) {
		out = appendNew(out, Message{Severity: view.Warning, Label: "Warning", Text: fmt.Sprintf(format, args...)})
	}
	for _, p := range ps {
		var short, undated []string
		for _, c := range p.Classes {
			if c.Undetermined && c.Until > 0 && !c.Presumed {
				short = append(short, c.Class)
			}
			if c.Presumed && c.Outages > 0 && c.Repair != "" {
				undated = append(undated, c.Class)
			}
			if c.Active > maxActive && c.Episodes > 0 {
				warn("%s: at %s faults per year, an average of %s are active at once. Check the rate and the repair time. "+
					"Overlapping outages count once, but only single faults were measured.", c.Class, humanize.Digits(float64(c.Rate.Mid)), humanize.Digits(float64(c.Active)))
			}
		}
		if len(undated) > 0 {
			warn("The durations of some faults are unknown (%s). The expected downtime assumes that longer faults cause no longer outages.", strings.Join(undated, ", "))
		}
		if len(short) > 0 {
			warn("%s: some outages ended only when the fault was healed (%s). A failover may have been moments away, "+
				"or the outage may last until the repair. Inject longer faults to find out.", p.System, strings.Join(short, ", "))
		}
	}
	return out
}

// unmeasuredWarnings says that some classes of fault have a rate, but no episodes.
func unmeasuredWarnings(ps []*project.Projection) []Message {
	most := 0
	for _, p := range ps {
		most = max(most, unmeasured(p))
	}
	if most == 0 {
		return nil
	}
	return []Message{{Severity: view.Warning, Label: "Warning", Text: fmt.Sprintf(
		"The expected downtime omits up to %s of fault that no run measured. Only the worst case includes them. Inject those faults too.", humanize.Count(most, "class"))}}
}

// assumptionWarnings returns each warning of the projections once. It names the system unless all share it.
func assumptionWarnings(ps []*project.Projection) (out []Message) {
	for _, p := range ps {
		for _, text := range p.Warnings {
			if slices.ContainsFunc(ps, func(q *project.Projection) bool { return !slices.Contains(q.Warnings, text) }) {
				text = p.System + ": " + text
			}
			out = appendNew(out, Message{Severity: view.Warning, Label: "Warning", Text: text})
		}
	}
	return out
}

func yearlyLoss(l *project.Loss) string {
	switch {
	case l == nil:
		return "not measured"
	case l.AtLeast:
		return "≥ " + yearlyRange(l.Low, l.High)
	case l.High == 0:
		return "none seen"
	}
	return yearlyRange(l.Low, l.High)
}
