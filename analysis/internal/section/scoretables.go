package section

import (
	"fmt"
	"net/url"
	"path"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/project"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/shard"
)

// A scoreKind is either the commit protocols of a scorecard, or its other systems.
type scoreKind struct {
	scores    []view.Score
	commit    bool
	operation string
}

func scoresOfKind(scores []view.Score, commit bool) scoreKind {
	k := scoreKind{commit: commit, operation: "write"}
	if commit {
		k.operation = "transaction"
	}
	k.scores = slices.DeleteFunc(slices.Clone(scores), func(s view.Score) bool { return s.Commit != commit })
	slices.SortStableFunc(k.scores, func(a, b view.Score) int { return a.CompareOrigin(b.Identity) })
	return k
}

// faults returns the tables of faults by systems, whose cells link to the reports of the steps.
func (k scoreKind) faults() (all []Table) {
	for _, from := range view.FaultTables(k.scores) {
		t := FaultTable(from.FaultTable, func(trial *analysis.Summary) string {
			dir := from.Dirs[trial]
			return (&url.URL{Path: path.Join(dir.System, dir.Step, results.ReportFile)}).String()
		})
		t.Title = from.Class.String() + ": " + t.Title
		if names := leaderless(from); names != nil {
			t.note("In " + humanize.All(names) + ", no node leads, so both leader and follower mean a random node.")
		}
		for trial, dir := range from.Dirs {
			if dir.Step == scorecard.ThrottleStep {
				t.note(fmt.Sprintf("Under the CPU limit, the load is %s requests/s, and CPU time is modeled.", humanize.Three(trial.Facts.Rate)))
			}
		}
		all = append(all, t)
	}
	return nonEmpty(all...)
}

func leaderless(t *view.ScoreFaults) (names []string) {
	for _, c := range t.Columns {
		if f := &c.Trials[0].Facts; f.Guarantees.Leaderless || len(shard.ReplicaSets(f)) == 0 {
			names = append(names, c.Name)
		}
	}
	return names
}

// year has the expected downtime and the verdict.
func (k scoreKind) year() Table {
	t := newTable("Availability and consistency of "+k.operation+"s", 1,
		nameColumn("system"), numberColumn(expectedYearHeading), numberColumn("nines"))
	t.Inline = true
	if k.commit {
		t.Columns = append(t.Columns, numberColumn("other shards"), numberColumn("in doubt"))
		t.note("Other shards: the write downtime of the second worst shard when a leader crashes. The year counts only the worst.")
		t.note("In doubt: how long locks are held if the coordinator is killed after the votes.")
	}
	t.Columns = append(t.Columns, nameColumn("verdict"))
	for i := range k.scores {
		s := &k.scores[i]
		row := []Cell{text(s.Title()), absent(metric.NotMeasured), absent(metric.NotMeasured)}
		if p := s.Steps.Year; p != nil {
			row = []Cell{text(s.Title()), expectedYearCell(p), expectedNinesCell(p)}
		}
		if k.commit {
			row = append(row, value(s.OtherShards), value(s.InDoubt))
		}
		t.add(append(row, verdictCell(s.Verdict))...)
		t.noteIsolation(s)
	}
	t.note("The year has only the faults that have a rate in " + scorecard.RatesFile + ", under a load with hardly any conflicts.")
	t.Notes = slices.Concat(t.Notes, k.yearDifferences(), expectedYearNotes(projectionsOf(k.scores)))
	return t
}

// yearDifferences names the significant differences within each class. Systems that lose to the same others share a sentence.
func (k scoreKind) yearDifferences() (notes []string) {
	var winners []string
	losers := map[string][]string{}
	projected := slices.DeleteFunc(slices.Clone(k.scores), func(s view.Score) bool { return s.Steps.Year == nil })
	less := map[*view.ScoreFaults]func(p, q *project.Projection) bool{}
	for _, s := range projected {
		class := slices.DeleteFunc(slices.Clone(projected), func(other view.Score) bool { return other.Faults != s.Faults })
		if less[s.Faults] == nil {
			less[s.Faults] = rankYears(projectionsOf(class))
		}
		var better []string
		for _, other := range class {
			if other.Verdict != analysis.VerdictIllegal && less[s.Faults](other.Steps.Year, s.Steps.Year) {
				better = append(better, other.Name)
			}
		}
		if names := humanize.All(better); names != "" {
			winners = appendNew(winners, names)
			losers[names] = append(losers[names], s.Name)
		}
	}
	for _, names := range winners {
		notes = append(notes, fmt.Sprintf("Downtime is significantly longer for %s than for %s.", humanize.All(losers[names]), names))
	}
	return notes
}

func projectionsOf(scores []view.Score) (all []*project.Projection) {
	for i := range scores {
		if p := scores[i].Steps.Year; p != nil {
			all = append(all, p)
		}
	}
	return all
}

// redundancy has the time that a follower needs to catch up.
func (k scoreKind) redundancy() Table {
	catchUp := func(v view.Value) view.Value {
		v.Resolution = 0 // the renderer would state it as that of outages
		return v
	}
	t := k.table("Time to full redundancy for "+k.operation+"s",
		scoreColumn{"after a follower restarts", func(s *view.Score) view.Value { return catchUp(s.RedundancyAfterRestart) }},
		scoreColumn{"after its isolation ends", func(s *view.Score) view.Value { return catchUp(s.RedundancyAfterPartition) }})
	t.note("Medians of the time from the healing until the follower had caught up, at the low load of the table of faults.")
	return t
}

func (t *Table) noteOverload() {
	if slices.ContainsFunc(values([]Table{*t}), func(v view.Value) bool { return v.Missing == metric.Overloaded }) {
		t.note("Overloaded: the system did not sustain the load, so a value would depend on the length of the trial.")
	}
}

// speed has the results of the searches.
func (k scoreKind) speed() Table {
	t := newTable("Maximum throughput of "+k.operation+"s, and latency at half of it", 1,
		nameColumn("system"), numberColumn("max throughput"), numberColumn("p50"), numberColumn("p99"))
	for i := range k.scores {
		if s := &k.scores[i]; s.Timed {
			t.add(text(s.Title()), Cell{Value: &s.Throughput, Bounds: true}, value(s.P50), value(s.P99))
		}
	}
	t.noteOverload()
	return t
}

// rounds returns the comparisons of either the commit protocols or the other systems.
func (k scoreKind) rounds(c *scorecard.Card) (all []Table) {
	var names []string
	var found []saturation.System
	for i := range k.scores {
		names = append(names, k.scores[i].Name)
		found = append(found, k.scores[i].Steps.Found)
	}
	asInOtherTables := func(a, b rounds.System) int { return slices.Index(names, a.Name) - slices.Index(names, b.Name) }
	for _, compared := range c.Comparisons {
		if slices.Contains(names, compared.Systems[0].Name) {
			ordered := *compared
			ordered.Systems = slices.SortedStableFunc(slices.Values(compared.Systems), asInOtherTables)
			all = append(all, searchRounds(&ordered, found))
		}
	}
	return nonEmpty(all...)
}
