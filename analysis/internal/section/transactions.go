package section

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// transactionOverview is the answer for a transactional workload. If short is set, it has the systems of the
// terminal summary.
func (r *Report) transactionOverview(short bool) []Table {
	systems := r.Run.Systems
	if short {
		systems = systems[:min(len(systems), summarySystems)]
	}
	totals := transactions(r.Run, systems)
	if len(totals.Rows) == 0 {
		return nil
	}
	byFault := doubtByFault(r.Run, systems)
	if short {
		byFault.keepFirst(summaryFaultRows)
	}
	if short && len(systems) == 1 {
		totals.drop(0)
	}
	return nonEmpty(totals, byFault)
}

// transactions shows how the transactions of each system ended, and for how long they were in doubt.
func transactions(run *view.Run, systems []*view.System) Table {
	if !run.Any(metric.Transactional) {
		return Table{}
	}
	outcomes := metric.TransactionTable.Metrics()
	doubt := metric.InDoubtMax.Metric()
	t := Table{Title: "Transactions over the whole run", Keys: 1, Inline: true, Columns: []Column{nameColumn("system")}}
	t.addColumns(EstimateOnly, append(outcomes, doubt))
	t.Columns[1].Heading = "commits/s"
	for i, s := range systems {
		t.addValues(s, outcomes, systemCell(s))
		t.Rows[i][1].Value.Unit = metric.Plain // the heading has the unit
		t.Rows[i] = append(t.Rows[i], doubtCell(s, s.Value(doubt).Max()))
	}
	if anyMeasured(systems, metric.AbortRate) {
		t.define("Aborts: rolled back by the system, as for a conflict or a missing vote. Other errors: refused or timed out.")
		t.note("An error rate in another table includes the aborts.")
	}
	if anyMeasured(systems, metric.InDoubtMax) {
		t.define("In doubt: a participant has voted, and holds locks until it learns the outcome.")
	}
	for _, s := range systems {
		if s.Value(doubt).Max().Censored {
			t.note(s.Name + " was still in doubt when a trial ended, so its time is a lower bound.")
		}
	}
	synchronous := func(trial *analysis.Summary) bool { return trial.Facts.Guarantees.Design.Synchronous }
	if i := slices.IndexFunc(run.Trials, synchronous); i >= 0 && len(run.Faults) > 0 {
		t.note(run.Trials[i].Facts.Adapter + " can violate atomicity in a partition, as nines run atomic-commit shows.")
	}
	return t.pruned()
}

// doubtByFault has a row for each fault and a column for each system that reports time in doubt. With a single
// fault, it would only repeat [transactions].
func doubtByFault(run *view.Run, systems []*view.System) Table {
	doubt := metric.InDoubtMax.Metric()
	systems = slices.DeleteFunc(slices.Clone(systems), func(s *view.System) bool { return !s.Value(metric.InDoubtMax.Metric()).Present() })
	if len(systems) == 0 || len(run.Faults) < 2 {
		return Table{}
	}
	t := Table{Title: "Longest time in doubt, by fault", Keys: 1, Inline: true, Columns: []Column{nameColumn("fault")}}
	for _, s := range systems {
		t.Columns = append(t.Columns, metricColumn(doubt).headed(s.Name))
	}
	for _, f := range run.Faults {
		cells := []Cell{text(FaultName(f))}
		for _, s := range systems {
			cells = append(cells, doubtCell(s, s.Under(f).Value(doubt).Max()))
		}
		t.add(cells...)
	}
	return t
}

// doubtCell shows a time in doubt. Nodes do not report one that is shorter than a heartbeat interval.
func doubtCell(s *view.System, v view.Value) Cell {
	if v.Estimate == 0 {
		v.Floor = 1000 * s.Facts().Heartbeat.Seconds()
	}
	return value(v)
}

// anyMeasured reports whether some system has a value of a metric.
func anyMeasured(systems []*view.System, id metric.ID) bool {
	return slices.ContainsFunc(systems, func(s *view.System) bool { return s.Value(id.Metric()).Present() })
}
