package section

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis/project"
	"nines/internal/humanize"
)

// ProjectionParts returns the full tables of nines project: a part that compares all systems, a part for
// each system, and the sources of the fault rates.
func ProjectionParts(ps []*project.Projection) []Part {
	parts := []Part{{Place: Lead, Tables: nonEmpty(expectedDowntime(ps), downtimeDifferences(ps), bestAndWorstCase(ps), yearToYear(ps), notProjected(ps), projectionExclusions(ps))}}
	for _, p := range ps {
		parts = append(parts, Part{Place: Systems, Title: p.System, Tables: nonEmpty(downtimeByClass(p), classEvidence(p), measureNext(p))})
	}
	return append(parts, Part{Place: Details, Tables: nonEmpty(rateSources(ps))})
}

// An outlook is a downtime projection at low, mid or high fault rates.
type outlook struct {
	*project.Outlook
	rates string
}

func outlooks(p *project.Projection) []outlook {
	all := []outlook{{&p.Low, "low"}, {&p.Mid, "mid"}, {&p.High, "high"}}
	if p.Low.Expected == p.High.Expected && p.Low.NoOutage == p.High.NoOutage {
		all[1].rates = "as given"
		return all[1:2]
	}
	return all
}

func expectedDowntime(ps []*project.Projection) Table {
	t := newTable("Downtime per year", 1, nameColumn("system"), numberColumn(expectedYearHeading), numberColumn("nines"), numberColumn(singleFaultsHeading),
		numberColumn("from planned maintenance"))
	t.define("The expected downtime is from the faults that were injected, at mid fault rates. Its interval covers the kinds of outage that were seen.")
	for _, note := range expectedYearNotes(ps) {
		t.note(note)
	}
	for _, p := range ps {
		t.add(text(p.System), expectedYearCell(p), expectedNinesCell(p), singleFaultsCell(p), text(yearly(p.Planned.Expected)))
		if kindsDiffer(p) {
			t.note(fmt.Sprintf("%s: the downtime is that of %s. Reads are down for %s per year, and writes for %s.", p.System, p.Of, yearly(p.Kinds[0].Expected), yearly(p.Kinds[1].Expected)))
		}
		if p.Lost != nil {
			t.note(fmt.Sprintf("%s: acknowledged writes lost per year: %s.", p.System, yearlyLoss(p.Lost)))
			t.note(yearlyLossNote)
		}
		if p.Modelled {
			t.define("Modelled outages were simulated in virtual time, in which CPU time is free or modeled.")
		}
	}
	if !slices.ContainsFunc(ps, func(p *project.Projection) bool { return p.Planned.To > 0 }) {
		t.drop(4)
	}
	if !slices.ContainsFunc(ps, func(p *project.Projection) bool { return p.Expected.Overlap > 0 }) {
		t.drop(3)
	}
	return t
}

func bestAndWorstCase(ps []*project.Projection) Table {
	t := newTable("Best and worst case", 2, nameColumn("system"), nameColumn("fault rates"), numberColumn("estimate"), numberColumn("measured faults"), numberColumn("worst case"), numberColumn("nines"))
	t.note("These ranges decide the SLO. That of the measured faults allows for outages that the injections happened to miss, so it depends on their number. " +
		"The worst case adds every unmeasured fault as an outage for as long as it lasts. The nines run from the worst case to the best.")
	for _, p := range ps {
		if p.Expected.Extrapolated {
			t.note(extrapolatedNote)
		}
		for _, o := range outlooks(p) {
			worst := o.Worst
			if math.IsNaN(float64(worst)) {
				worst = project.Year
			}
			t.add(text(p.System), text(o.rates), text(estimateText(o.Expected, p.Expected.Extrapolated)), text(yearlyRange(o.Lo, o.Hi)), text(yearly(worst)), text(ninesRange(ninesOf(worst), ninesOf(o.Lo))))
		}
	}
	return t
}

func yearToYear(ps []*project.Projection) Table {
	t := newTable("Variation from year to year", 2, nameColumn("system"), nameColumn("fault rates"), numberColumn("standard deviation"), numberColumn("median year"),
		numberColumn("p95 year"), numberColumn("years without an outage"), numberColumn("years within SLO"))
	for _, p := range ps {
		budget := (1 - p.SLO) * project.Year
		t.note(fmt.Sprintf("Faults arrive at random, so years differ even if the estimate is right. An SLO of %.12g%% allows %s min of downtime per year. The percentiles and the years within SLO come from %s.",
			100*float64(p.SLO), humanize.Digits(float64(budget)/60), humanize.Count(p.Mid.Years.N, "simulated year")))
		for _, o := range outlooks(p) {
			y := &o.Years
			t.add(text(p.System), text(o.rates), text(yearly(o.SD)), text(yearly(y.Median)), text(yearly(y.P95)), text(probability(o.NoOutage)), text(probabilityRange(y.AtWorst, y.AtBest)))
		}
		if p.Expected.Extrapolated {
			t.note("The standard deviation and the percentiles assume that an outage which lasted until its fault was healed lasts until the repair.")
		}
		if n := unmeasured(p); n > 0 {
			worst := "Their worst case is unknown, so nothing follows for the SLO."
			if nines := math.Floor(10*float64(ninesOf(p.Worst))) / 10; p.Worst > budget {
				worst = fmt.Sprintf("With them, the worst case is %.1f nines, which misses the SLO.", nines)
			} else if p.Worst <= budget {
				worst = fmt.Sprintf("With them, the worst case at mid rates is %.1f nines.", nines)
			}
			t.note(fmt.Sprintf("%s: these values leave out %s of fault that no run measured. %s", p.System, humanize.Count(n, "class"), worst))
		}
	}
	return t
}

func downtimeByClass(p *project.Projection) Table {
	t := newTable(p.System+": downtime by class of fault", 1, nameColumn("class"), numberColumn(expectedYearHeading), numberColumn("worst case"), numberColumn("faults per year"), numberColumn("downtime per fault"), nameColumn("planned"))
	for _, c := range p.Classes {
		extrapolated := c.Undetermined && c.Until > 0
		if extrapolated {
			t.note(extrapolatedNote)
		}
		expected := estimateText(c.Expected, extrapolated)
		switch {
		case c.Censored > 0:
			expected += " (≥ " + yearly(c.Lo) + ")"
		case c.Episodes > 0 && c.Hi > 0:
			expected += " (" + yearlyInterval(project.Estimate{Lo: c.Lo, Hi: c.Hi}) + ")"
		}
		t.add(text(c.Class), text(expected), text(yearly(c.To)), text(humanize.Digits(float64(c.Rate.Mid))), text(estimateText(c.Mean, extrapolated)), text(map[bool]string{true: "yes", false: "no"}[c.Planned]))
	}
	if p.Planned.To == 0 {
		t.drop(5)
	}
	return t
}

func classEvidence(p *project.Projection) Table {
	t := newTable(p.System+": evidence", 1, nameColumn("class"), numberColumn("episodes"), numberColumn("with an outage"), numberColumn("no failover seen (95% CI)"), proseColumn("basis"))
	t.define("No failover seen is the fraction of faults whose outage outlasts the longest injected fault, and so may last until the repair. The others end in a failover, or do no harm.")
	for _, c := range p.Classes {
		if c.Episodes == 0 {
			t.add(text(c.Class), count(0), Cell{}, Cell{}, text(c.Note+": "+c.How))
			continue
		}
		basis := c.Why
		if c.Note != "" {
			basis += "; " + c.Note
		}
		if c.Censored > 0 {
			basis += fmt.Sprintf("; %d had not ended when last seen", c.Censored)
		}
		t.add(text(c.Class), count(c.Episodes), count(c.Outages), text(fmt.Sprintf("%s (%s to %s)", probability(c.Until), probability(c.UntilLo), probability(c.UntilHi))), text(basis))
	}
	return t
}

// measureNext lists the measurements that would improve a projection most urgently. It always includes
// the one that would narrow the projected range most.
func measureNext(p *project.Projection) Table {
	const most = 5
	t := newTable(p.System+": what to measure next", 1, nameColumn("class"), proseColumn("reason"))
	narrows := slices.IndexFunc(p.Next, func(a project.Advice) bool { return a.Aim == project.Tighter })
	for i, a := range p.Next {
		if i < most || i == narrows {
			t.add(text(a.Class), text(a.What))
		}
	}
	if left := len(p.Next) - len(t.Rows); left > 0 {
		t.note(fmt.Sprintf("The JSON output lists %s of lower priority.", humanize.Count(left, "further measurement")))
	}
	if times := float64(p.High.Hi-p.Low.Lo) / float64(p.Mid.Hi-p.Mid.Lo); times > 1.5 {
		factor := humanize.Digits(math.Round(times*10) / 10)
		if times > 100 {
			factor = "over 100"
		}
		t.note("Uncertainty about the fault rates makes the range " + factor + " times as wide as it is at mid rates. Your own rates would narrow it.")
	}
	return t
}

// notProjected lists what the projected downtime leaves out, such as fault classes that were never
// injected. Systems with identical entries share a row.
func notProjected(ps []*project.Projection) Table {
	var rows [][3]string
	systems := map[[3]string][]string{}
	for _, p := range ps {
		add := func(row ...string) {
			rows, systems[[3]string(row)] = appendNew(rows, [3]string(row)), append(systems[[3]string(row)], p.System)
		}
		for _, u := range p.Unmeasured {
			why := "never injected: inject " + humanize.Either(u.Faults)
			if slices.Contains(p.NA, u.Class) {
				why = "n/a: the system does not support this fault here"
			}
			add(u.Class, yearly(u.AtWorst), humanize.Digits(float64(u.Rate.Mid))+" per year, but "+why)
		}
		for _, u := range p.Unrated {
			add(u.Fault, "", fmt.Sprintf("measured (%s, mean %s), but the fault rates have no class for it", humanize.Count(u.Episodes, "episode"), yearly(u.Mean)))
		}
	}
	t := newTable("Not included in the measured downtime", 1, nameColumn("fault"), numberColumn("worst case per year"), proseColumn("systems"), proseColumn("reason"))
	for _, r := range rows {
		t.add(text(r[0]), text(r[1]), text(strings.Join(systems[r], "; ")), text(r[2]))
	}
	t.note("In the worst case, the service is down for as long as the fault lasts.")
	return t
}

func projectionExclusions(ps []*project.Projection) Table {
	t := newTable("Trials left out", 1, nameColumn("system"), proseColumn("trial and reason"))
	for _, p := range ps {
		for _, l := range p.LeftOut {
			t.add(text(p.System), text(l))
		}
	}
	return t
}

func rateSources(ps []*project.Projection) Table {
	var rows [][6]string
	for _, p := range ps {
		for _, c := range p.Classes {
			rows = appendNew(rows, [6]string{c.Class, c.Rate.String(), c.Repair, c.How, c.Source, c.Assumption})
		}
		for _, u := range p.Unmeasured {
			rows = appendNew(rows, [6]string{u.Class, u.Rate.String(), u.Repair, u.How, u.Source, u.Assumption})
		}
	}
	t := newTable("Sources of the fault rates", 1, nameColumn("class"), nameColumn("faults per year"), nameColumn("repair time"), proseColumn("derivation"), proseColumn("source"), proseColumn("assumption"))
	for _, r := range rows {
		t.add(text(r[0]), text(r[1]), text(r[2]), text(r[3]), text(r[4]), text(r[5]))
	}
	t.note("Rates are per cluster, as mid (low–high). Published rates come from large clusters that differ from yours, so give your own with --rates.")
	return t
}
