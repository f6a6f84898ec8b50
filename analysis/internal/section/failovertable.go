package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/verdict"
	"nines/analysis/internal/view"
	"nines/internal/base/faultexpr"
	"nines/internal/base/faultkind"
	"nines/internal/base/humanize"
	"nines/results"
)

// failoverTable has a row for each system and a column for each fault. It is compact enough to publish.
func failoverTable(r *Report) Table {
	if !r.Run.Tabulated() {
		return Table{}
	}
	downtime, lost := named(r.Run, r.Run.DowntimeMetric().Metric())[0], named(r.Run, metric.LostWrites.Metric())[0]
	t := newTable("Median "+downtime.Label+" by system and fault", 1, nameColumn("system"))
	t.Inline = true
	for _, f := range r.Run.Faults {
		t.Columns = append(t.Columns, metricColumn(downtime).headed(FaultName(f)).spread(IntervalOrRange))
	}
	t.Columns = append(t.Columns, proseColumn(lost.Label).defined(MetricTerm(lost)), proseColumn("writes survive"))
	var sizes []int
	firstWrites := false
	for _, s := range r.Run.Systems {
		row := []Cell{systemCell(s)}
		row[0].Text = strings.TrimSpace(s.Name + " " + humanize.All(s.Versions()))
		for _, f := range r.Run.Faults {
			v := s.Under(f).Value(downtime)
			if row = append(row, value(v)); v.Present() {
				sizes = append(sizes, v.N)
			}
		}
		t.add(append(row, lossesByFault(r.Run, s), text(durabilityLevel(s.Facts().Guarantees)))...)
		firstWrites = t.addFirstWriteRow(s, r.Run.Faults) || firstWrites
		t.addGoodRequestsRow(r.Run, s)
	}
	t.note(fmt.Sprintf("Each value is the median of %s. Lost writes are totals over all injections, valid or not.", humanize.Counts(slices.Min(sizes), slices.Max(sizes), "injection")))
	t.explain(r.Run, []metric.Metric{downtime, lost}, "")
	t.define("Writes survive: the most severe failure that the system guarantees acknowledged writes to survive.")
	if slices.ContainsFunc(r.Run.Faults, func(f view.Fault) bool { return keepsUnsyncedData(f.Spec) }) {
		t.note("host-down keeps data that was not fsynced, so it does not show what an operating system crash or a power loss would lose.")
	}
	if firstWrites {
		t.define(firstWriteNote)
	}
	return t
}

// addGoodRequestsRow adds a row below a system's row of the failover table, if its downtime alone would hide that
// requests were late or failed.
func (t *Table) addGoodRequestsRow(run *view.Run, s *view.System) {
	good := goodRequests()
	row := make([]Cell, len(t.Columns))
	row[0] = text(s.Name + ", " + good.Label)
	hidden := false
	for i, f := range run.Faults {
		in := s.Under(f)
		v := in.Value(good)
		row[1+i] = value(v)
		down := in.Value(run.DowntimeMetric().Metric()).Estimate / activeTime(in)
		hidden = hidden || failedWhileUp(view.Exact(metric.Ratio, 1-v.Estimate), down)
	}
	if hidden {
		t.add(row...)
		t.define(goodRequestsNote(run))
	}
}

// durabilityLevel says in a few words what a system's acknowledged writes survive.
func durabilityLevel(g results.Guarantees) string {
	level := map[results.DurabilityLevel]string{
		results.DurableNever:        "not guaranteed",
		results.DurableUntilRestart: "no restart",
		results.DurableOnCrash:      "crash",
		results.DurableOnPowerLoss:  "power loss",
		results.DurableOnCorruption: "corruption",
	}[g.Survives]
	switch {
	case g.Survives == "": // an in-process system, or an older result
		return g.Durability
	case g.AsyncReplication && g.Survives != results.DurableNever:
		return level + ", not a failover"
	}
	return level
}

// keepsUnsyncedData reports whether a fault looks like the failure of a machine, but spares its page cache.
func keepsUnsyncedData(fault string) bool {
	losesPower := func(c faultkind.Class) bool { return c.Restart == faultkind.AfterPowerLoss }
	return faultexpr.HasKind(fault, "host-down") && !faultexpr.HasClass(fault, losesPower)
}

// lossesByFault says under which faults a system lost how many writes.
func lossesByFault(run *view.Run, s *view.System) Cell {
	lost := metric.LostWrites.Metric()
	var losses []string
	for _, f := range run.Faults {
		if v := s.Under(f).Value(lost); v.Estimate > 0 {
			losses = append(losses, fmt.Sprintf("%.0f under %s", v.Estimate, FaultName(f)))
		}
	}
	if losses == nil {
		return value(s.Value(lost))
	}
	return Cell{Text: strings.Join(losses, ", "), Severity: view.Warning}
}

// failoverCells has the details of each cell of [failoverTable].
func failoverCells(r *Report) Table {
	if !r.Run.Tabulated() {
		return Table{}
	}
	downtime, lost := named(r.Run, r.Run.DowntimeMetric().Metric())[0], named(r.Run, metric.LostWrites.Metric())[0]
	t := byFault("Worst case, lost writes and anomalies", r.Run.Systems, r.Run.Faults, []metric.Metric{downtime, downtime, lost, lost},
		func(_ *view.System, _ view.Fault, in view.Injections, cells []Cell) bool {
			cells[1], cells[3] = value(cells[0].Value.Max()), anomaliesUnder(in)
			return in.Unsupported == ""
		})
	t.Inline, t.Columns[4].Heading, t.Columns[6] = true, "worst seen", proseColumn("other anomalies")
	t.note("Lost writes and anomalies are totals over all trials, valid or not. They include what the system does not guarantee to prevent.")
	if r.Run.Any(func(f *results.Facts) bool { return f.Restarted != nil }) {
		t.note("Of a trial that was run again, only the last attempt counts. " + results.FirstAttemptDir + "/ in its directory has the earlier ones.")
	}
	return t
}

// anomaliesUnder names the anomalies in the trials of some injections.
func anomaliesUnder(in view.Injections) Cell {
	var trials []*analysis.Summary
	for _, e := range in.Episodes {
		trials = appendNew(trials, e.Trial)
	}
	seen, _, violated := anomaliesIn(trials)
	for _, anomaly := range []string{analysis.AnomalyNeverCameBack, verdict.AnomalyDiverged, analysis.AnomalyNotConverged} {
		if slices.ContainsFunc(trials, func(t *analysis.Summary) bool { return withAnomaly(t, anomaly) != nil }) {
			seen = appendNew(seen, anomaly)
		}
	}
	switch {
	case len(seen) == 0:
		return text("none seen")
	case violated:
		return Cell{Text: strings.Join(seen, "; "), Severity: view.Failure}
	}
	return Cell{Text: strings.Join(seen, "; "), Severity: view.Warning}
}

// productVersions states what each row of [failoverTable] measured.
func productVersions(r *Report) Table {
	if !r.Run.Tabulated() {
		return Table{}
	}
	t := newTable("Versions and changed settings", 1, nameColumn("system"), proseColumn("version"), proseColumn("settings that the scenario changed"))
	for _, s := range r.Run.Systems {
		f := s.Facts()
		version := strings.TrimSpace(f.Adapter + " " + humanize.All(s.Versions()))
		if postgres := f.Settings["postgresql"]; postgres != "" {
			version += ", PostgreSQL " + postgres
		}
		changed := "none"
		if len(f.NonDefault) > 0 {
			changed = strings.Join(view.ChangedSettings(f), ", ")
		}
		t.add(systemCell(s), text(version), text(changed))
	}
	return t
}
