package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results/measure/faultexpr"
)

// noteNeverCaughtUp names the rows of a table of faults in which a replica never caught up.
func (t *Table) noteNeverCaughtUp(systems []*view.System, faults []view.Fault) {
	for _, f := range faults {
		var names []string
		for _, s := range systems {
			if s.Under(f).NeverCaughtUp() > 0 {
				names = append(names, s.Name)
			}
		}
		if names != nil {
			t.note(fmt.Sprintf("%s after %s in %s.", neverCaughtUpLabel, faultexpr.ShortName(f.Spec), humanize.All(names)))
		}
	}
}

func maySetReplicaBack(e metric.Episode) bool {
	return e.Redundancy != nil && (len(e.Redundancy.Replicas) > 0 || e.Redundancy.Unknown > 0)
}

func hasSlowCatchUp(run *view.Run) bool {
	slow := func(e analysis.Episode) bool { return e.Redundancy.Slow() }
	return slices.ContainsFunc(run.Trials, func(t *analysis.Summary) bool { return slices.ContainsFunc(t.Episodes, slow) })
}

// catchUpTable has a row for each system under each fault that set a replica back, or may have.
func catchUpTable(run *view.Run) Table {
	shown := append(metrics(metric.FullRedundancy, metric.CatchUp, metric.StateTransfers), metric.GoodDuringCatchUp(), metric.CatchUpP99.Metric())
	const catchUp, good, p99 = 1, 3, 4 // indexes in shown
	var usualP99 []Cell
	var resolution float64
	var unknown analysis.MS
	hasRequests := false
	t := byFault("Redundancy", run.Systems, run.Faults, shown, func(s *view.System, _ view.Fault, in view.Injections, cells []Cell) bool {
		if !slices.ContainsFunc(in.Episodes, maySetReplicaBack) {
			return false
		}
		for _, e := range in.Episodes {
			if e.Redundancy != nil {
				unknown = max(unknown, e.Redundancy.Unknown)
			}
		}
		usualP99 = append(usualP99, value(s.Value(metric.BaselineP99.Metric())))
		hasRequests = hasRequests || cells[good].Value.Present() || cells[p99].Value.Present()
		for _, c := range cells[:catchUp+1] { // the renderer would state it as that of outages
			resolution = max(resolution, c.Value.Resolution)
			c.Value.Resolution = 0
		}
		return true
	})
	t.Inline, t.detail = true, !hasSlowCatchUp(run)
	t.Notes = nil // the table of faults has them
	first := t.Keys + 1
	for i := range shown {
		t.Columns[first+i].Spread = EstimateOnly
	}
	if hasRequests {
		t.Title += ", and requests during the catch-up"
		t.Columns[first+p99].Heading = "p99 latency"
		t.Columns = append(t.Columns, metricColumn(metric.BaselineP99.Metric()))
		for i := range t.Rows {
			t.Rows[i] = append(t.Rows[i], usualP99[i])
		}
	}
	for i := len(t.Columns) - 1; i > first+catchUp; i-- {
		if !slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[i].Value.Present() }) {
			t.drop(i)
		}
	}
	t.define("Without full redundancy: time in which a replica could not acknowledge writes or was behind its leader. " +
		"The catch-up is the part after healing. Times are medians over the injections.")
	if unknown > 0 {
		t.note(fmt.Sprintf("The log position of a replica was unknown for up to %s in one injection, so the times may be that much longer.", millis(unknown)))
	}
	if resolution > 0 {
		t.define(fmt.Sprintf("The polls of the log positions give these times a resolution of %s.", millis(analysis.MS(humanize.RoundUp(resolution, 2)))))
	}
	return t
}

// catchUpIsANote reports whether a brief summary states only the longest catch-up. With several faults, the table would
// push the first one off the screen.
func catchUpIsANote(run *view.Run) bool {
	return len(run.Systems) == 1 && len(run.Faults) > 2 && !injectionsOf(run.Systems[0], "").Value(metric.CatchUp.Metric()).Max().Censored
}

// catchUpOverview is the table for a summary, which has it only if some catch-up was slow.
func catchUpOverview(r *Report) Table {
	if !hasSlowCatchUp(r.Run) {
		return Table{}
	}
	t := catchUpTable(r.Run)
	t.keepFirst(summaryFaultRows)
	t.detail = catchUpIsANote(r.Run)
	good := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Heading == metric.GoodDuringCatchUp().Label })
	someNotGood := func(row []Cell) bool { return row[good].Value.Estimate < 1 }
	if good >= 0 && !slices.ContainsFunc(t.Rows, someNotGood) { // the latencies need the room
		t.drop(good)
	}
	if !slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[t.Keys].Value.Estimate > 1 }) {
		t.drop(t.Keys)
	}
	if len(r.Run.Systems) == 1 {
		t.drop(1)
		t.Grouped = false
	}
	return t
}

// noteQuickCatchUps gives the longest catch-up, unless [catchUpOverview] shows it. Only a slow one is more than a detail.
func (t *Table) noteQuickCatchUps(run *view.Run, systems []*view.System) {
	say := t.define
	if hasSlowCatchUp(run) {
		say = t.note
	}
	catchUp, longest := metric.CatchUp.Metric(), 0.0
	for _, s := range systems {
		for _, e := range injectionsOf(s, "").Episodes {
			if !maySetReplicaBack(e) {
				continue
			}
			x := catchUp.Episode(&e)
			if e.Redundancy.Slow() && !catchUpIsANote(run) || !x.Present() || x.Censored {
				return
			}
			longest = max(longest, x.Estimate, x.Floor)
		}
	}
	if longest > 0 {
		say(fmt.Sprintf("Full redundancy was back within %s after healing.", millis(analysis.MS(humanize.RoundUp(longest, 1)))))
	}
}
