package section

import (
	"fmt"
	"slices"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/view"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/internal/humanize"
)

func roundsOfSearch(r *Report) Table {
	if r.Search == nil {
		return Table{}
	}
	return searchRounds(r.Search.Comparison, r.Search.Systems)
}

// roundsOfRun returns a table for each matrix setting, if the repeats of a run are interleaved rounds.
func roundsOfRun(r *Report) (all []Table) {
	for _, group := range r.Run.Comparable() {
		if c := r.Run.Rounds(group); c != nil {
			all = append(all, roundsTable(c, "--repeat"))
		}
	}
	return all
}

// roundsOverview leaves the many tables of a matrix to the report.
func roundsOverview(r *Report) []Table {
	if len(r.Run.Systems) > summarySystems {
		return nil
	}
	return roundsOfRun(r)
}

// searchRounds is the table of the rounds of saturation searches, if they had any.
func searchRounds(c *rounds.Comparison, found []saturation.System) Table {
	if c == nil {
		return Table{}
	}
	t := roundsTable(c, "--time-limit")
	const beyondNoise = 1.25 // the peak may rest on one trial
	for _, y := range c.Systems {
		for _, f := range found {
			if f.Name != y.Name || f.PeakAt == c.Sessions || y.Rounds == 0 {
				continue
			}
			reached := fmt.Sprintf("reached %s ops/s with %s", humanize.Three(f.Peak), humanize.Count(f.PeakAt, "session"))
			switch {
			case len(y.TiesAtPeak) > 0:
				t.note(fmt.Sprintf("%s %s, so it ties with %s.", y.Name, reached, humanize.All(y.TiesAtPeak)))
				if y.PeakTrials == 1 {
					t.note(fmt.Sprintf("The peak of %s was measured in only one trial.", y.Name))
				}
			case y.PeakRatio > beyondNoise:
				t.note(fmt.Sprintf("This is not the peak of %s, which %s.", y.Name, reached))
			}
		}
	}
	return t
}

// roundsTable has each system's throughput, its ratio to the first, and its CPU time. flag gives more rounds.
func roundsTable(c *rounds.Comparison, flag string) Table {
	t := newTable("Closed-loop throughput", 1, nameColumn("system"), numberColumn("throughput"))
	if c.Sessions > 0 {
		t.Title += " with " + humanize.Count(c.Sessions, "session")
	}
	several := len(c.Systems) > 1
	if several {
		t.Title += ", in " + humanize.Count(c.Rounds, "interleaved round")
		t.Columns = append(t.Columns, numberColumn("paired ratio").spread(Interval), nameColumn("result"))
		t.noteRanking(c, flag)
	}
	t.Columns = append(t.Columns, numberColumn("CPU per op"), numberColumn("in nines"), numberColumn("busy CPUs"))
	systems := slices.Clone(c.Systems)
	if c.Baseline != nil {
		systems = append(systems, *c.Baseline)
	}
	for _, y := range systems {
		row := []Cell{text(y.Name), ifMeasured(metric.PerSecond, y.Throughput)}
		if several {
			row = append(row, ratioCell(y.Ratio), text(string(y.Result)))
		}
		t.add(append(row, ifMeasured(metric.Microseconds, y.CPU), ifMeasured(metric.Microseconds, y.Own),
			ifMeasured(metric.Plain, y.Busy))...)
	}
	t.noteCPU(c)
	return t.pruned()
}

func ifMeasured(unit metric.Unit, x float64) Cell {
	if x == 0 {
		return absent(metric.NotMeasured)
	}
	return exact(unit, x)
}

func ratioCell(r rounds.Ratio) Cell {
	if r.Value == 0 {
		return absent(metric.NotApplicable)
	}
	v := view.Exact(metric.Plain, r.Value)
	if r.High > 0 {
		v.Lo = r.Low
		v.Hi = r.High
	}
	return value(v)
}

// noteRanking says which systems differ and which tie, also apart from the reference.
func (t *Table) noteRanking(c *rounds.Comparison, flag string) {
	differences := slowerSystems(c)
	t.Notes = append(t.Notes, differences...)
	var tied []string
	for _, y := range c.Systems {
		if len(y.TiesWith) > 0 {
			tied = append(tied, y.Name)
		}
	}
	switch {
	case len(tied) == 0:
	case len(differences) == 0 || len(tied) == 2:
		t.note(humanize.All(tied) + " tie: these rounds cannot tell them apart.")
	default:
		t.note("The other pairs tie: these rounds cannot tell them apart.")
	}
	for _, y := range c.Systems {
		if y.Rounds < c.Rounds && y.Result != rounds.Violation {
			t.note(fmt.Sprintf("%s completed only %d of the rounds.", y.Name, y.Rounds))
		}
		if y.Unplaced {
			t.note("The links are unequal, so rounds in which the leader of " + y.Name + " was not placed rank it only against its copies.")
		}
		if y.Result == rounds.Unknown {
			t.note(fmt.Sprintf("A result needs %d rounds.", rounds.Fewest))
		}
		excludesOne := y.Ratio.Low > 1 || y.Ratio.High < 1
		if y.Result == rounds.Tie && excludesOne && !tieAtPeak(c, y.Name, c.Reference) {
			t.note("A difference needs at least 99% confidence, so the interval of a tie can exclude 1.")
		}
	}
	if margin := c.Margin(); margin > 0.1 {
		t.note(fmt.Sprintf("The ratios are uncertain by up to %.0f%%. Stop other work, or raise %s.", 100*margin, flag))
	}
}

// tieAtPeak reports whether two systems tie only because one of them is faster with another number of sessions.
func tieAtPeak(c *rounds.Comparison, a, b string) bool {
	return slices.ContainsFunc(c.Systems, func(y rounds.System) bool {
		return y.Name == a && slices.Contains(y.TiesAtPeak, b) || y.Name == b && slices.Contains(y.TiesAtPeak, a)
	})
}

// slowerSystems has a sentence for each set of systems that are slower than the same others.
func slowerSystems(c *rounds.Comparison) (sentences []string) {
	for _, y := range c.Systems {
		if len(y.SlowerThan) == 0 {
			continue
		}
		var alike []string
		for _, other := range c.Systems {
			if slices.Equal(other.SlowerThan, y.SlowerThan) {
				alike = append(alike, other.Name)
			}
		}
		verb := " is"
		if len(alike) > 1 {
			verb = " are"
		}
		sentences = appendNew(sentences, humanize.All(alike)+verb+" slower than "+humanize.All(y.SlowerThan)+".")
	}
	return sentences
}

// noteCPU says whose CPU time the table has.
func (t *Table) noteCPU(c *rounds.Comparison) {
	machine := ""
	if c.CPUs > 0 {
		machine = " This machine has " + humanize.Count(c.CPUs, "CPU") + "."
	}
	if c.Taken > validity.MaxOthersCPU*float64(c.CPUs) {
		machine += fmt.Sprintf(" Other processes and the hypervisor took %.1f.", c.Taken)
	}
	for _, y := range c.Systems {
		switch {
		case y.CPU > 0:
			t.note("CPU time is that of the load generator and all nodes." + machine)
		case y.Own > 0:
			t.note("The servers' CPU time is unknown, so the busy CPUs are those of nines alone." + machine)
		}
		if y.Own > 0 {
			t.note("In nines: the CPU time per operation of the load generator, its clients and its packet relay.")
		}
	}
	if c.Baseline != nil {
		t.note(c.Baseline.Name + " is one unreplicated node. Its cost is common to all in-process systems.")
	}
}
