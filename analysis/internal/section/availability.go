package section

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/results"
)

// An availabilityMeasure is the one kind of availability that a summary shows.
type availabilityMeasure struct {
	column  Column
	meaning string // a sentence, or "" if nothing was measured
	cell    func(*view.System) Cell
}

// availabilityOf measures availability by time, from the same downtime as the table of faults.
func availabilityOf(run *view.Run) availabilityMeasure {
	if slices.ContainsFunc(run.Trials, func(t *analysis.Summary) bool { return t.Gaps.Measured }) {
		m := run.AvailabilityMetric()
		return availabilityMeasure{
			column:  numberColumn(m.Label).defined(Availability.Term()),
			meaning: "Availability is the " + m.Definition + ".",
			cell: func(s *view.System) Cell {
				c := value(s.Value(m).Unavailability())
				c.Complement = true
				return c
			},
		}
	}
	return availabilityMeasure{
		column: numberColumn("availability").defined(Availability.Term()),
		cell: func(s *view.System) Cell {
			if s.Value(goodRequests()).Present() { // they take the place of this column
				return value(view.Absent(metric.NotMeasured))
			}
			return text("not measured")
		},
	}
}

func goodRequests() metric.Metric { return metric.SuccessRatio.Metric().Summarized() }

// goodRequestsNote defines the column of [goodRequests].
func goodRequestsNote(run *view.Run) string {
	return "Good requests succeeded within " + deadlineOf(run) + "."
}

func deadlineOf(run *view.Run) string {
	d := run.Trials[0].Facts.Deadline
	if run.Any(func(f *results.Facts) bool { return f.Deadline != d }) {
		return "their deadline"
	}
	return duration(d)
}

// noteAvailability says what the availability of a table means.
func (t *Table) noteAvailability(run *view.Run, systems []*view.System, up availabilityMeasure) {
	if up.meaning != "" {
		t.define(up.meaning)
	}
	if slices.ContainsFunc(systems, func(s *view.System) bool { return s.Value(goodRequests()).Present() }) {
		t.define(goodRequestsNote(run))
	}
	errors := speedOf(run, systems).errors.Metric()
	for _, s := range systems {
		c := up.cell(s)
		if !c.Complement {
			continue
		}
		if s.Facts().Guarantees.Partitioned {
			t.note(shardNote)
		}
		if failedWhileUp(s.Value(errors), c.Value.Estimate) {
			t.note(errorsWithoutDowntime(run))
		}
	}
}

const shardNote = "In a sharded system, downtime and availability are those of the worst shard."

// failedWhileUp reports whether many requests failed in a period, and its fraction of downtime accounts for less
// than half of them.
func failedWhileUp(errorRate view.Value, downtime float64) bool {
	return errorRate.Estimate >= metric.PartialShare && downtime < errorRate.Estimate/2
}

// activeTime is the median time for which some injections were active, in ms.
func activeTime(in view.Injections) float64 {
	var lengths []float64
	for _, e := range in.Episodes {
		lengths = append(lengths, float64(e.Healed()-e.Start))
	}
	return stats.Median(lengths)
}

// errorsWithoutDowntime says why a high error rate does not contradict a short downtime.
func errorsWithoutDowntime(run *view.Run) string {
	what := "request"
	if run.DowntimeMetric() == metric.WriteDowntime {
		what = "write"
	}
	return "Downtime is time in which no " + what + " succeeds. A high error rate with little downtime means that some requests failed while others succeeded."
}
