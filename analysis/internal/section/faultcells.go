package section

import (
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/verdict"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// faultCells has a row for each cell of [faultTable].
func faultCells(r *Report) Table {
	if !r.LeadsWithFaultTable() {
		return Table{}
	}
	grid := faultTable(r)
	outage := metricColumn(r.Run.FaultTable().Metric.Metric())
	t := newTable("Worst case, lost writes and anomalies", 2, nameColumn("row"), nameColumn("system"), nameColumn("fault"),
		outage.spread(IntervalOrRange), outage.headed("worst seen"), numberColumn("up when the fault ended"),
		metricColumn(metric.FaultSuccessRatio.Metric()), metricColumn(metric.LostWrites.Metric()),
		proseColumn("other anomalies"), proseColumn("significantly worse than"))
	t.Inline = true
	for at, row := range grid.Rows {
		fault := FaultName(r.Run.FaultTable().Rows[at].Fault)
		for i, c := range row[1:] {
			h := c.Heat
			if len(h.Trials) == 0 {
				continue
			}
			system := grid.Columns[1+i].Heading
			recovered := count(h.Recovered)
			recovered.Value.Base = float64(h.Injections)
			recovered.OfBase = true
			t.add(row[0], Cell{Text: system, System: system}, text(fault), value(h.Outage), value(h.Outage.Max()), recovered,
				value(h.Good), Cell{Value: &h.Lost, OfBase: true}, anomaliesCell(h.Trials), text(strings.Join(h.Shorter, ", ")))
		}
	}
	t.note("Lost writes are totals over all injections, valid or not. Anomalies are those of the whole trials that had the fault. " +
		"Both include what the system does not guarantee to prevent.")
	if slices.ContainsFunc(r.Run.Faults, func(f view.Fault) bool { return keepsUnsyncedData(f.Spec) }) {
		t.note("host-down keeps data that was not fsynced, so it does not show what an operating system crash or a power loss would lose.")
	}
	if r.Run.Any(func(f *results.Facts) bool { return f.Restarted != nil }) {
		t.note("Of a trial that was run again, only the last attempt counts. " + results.FirstAttemptDir + "/ in its directory has the earlier ones.")
	}
	return t.pruned()
}

// faultCellsOfMatrix is [faultCells] for Markdown. It needs each fault to have its own trials, or else the anomalies of a
// trial belong to no single cell.
func faultCellsOfMatrix(r *Report) Table {
	const mostFaults = 6 // keeps the file short
	if len(r.Run.Cells) == len(r.Run.Systems) || len(r.Run.Faults) > mostFaults {
		return Table{}
	}
	return faultCells(r)
}

// keepsUnsyncedData reports whether a fault looks like the failure of a machine, but spares its page cache.
func keepsUnsyncedData(fault string) bool {
	losesPower := func(c bench.FaultClass) bool { return c.Restart == bench.AfterPowerLoss }
	return faultexpr.HasKind(fault, "host-down") && !faultexpr.HasClass(fault, losesPower)
}

// anomaliesCell names the anomalies in some trials.
func anomaliesCell(trials []*analysis.Summary) Cell {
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

// productVersions states what each column of [faultTable] measured, if some system is a product with a version.
func productVersions(r *Report) Table {
	if !r.LeadsWithFaultTable() || !r.Run.Any(func(f *results.Facts) bool { return f.Settings["version"] != "" }) {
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
