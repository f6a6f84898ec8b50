package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// eachRow calls visit with the injections of each fault into each system.
func eachRow(systems []*view.System, faults []view.Fault) func(visit func(source)) {
	return func(visit func(source)) {
		for _, f := range faults {
			for _, s := range systems {
				visit(s.Under(f))
			}
		}
	}
}

func measuredUnderFaults(systems []*view.System, m metric.Metric) bool {
	return slices.ContainsFunc(systems, func(s *view.System) bool { return injectionsOf(s, "").Value(m).Present() })
}

// downtimeMetrics chooses the times that tell what some faults cost. The first is the main one.
func downtimeMetrics(run *view.Run, systems []*view.System, faults []view.Fault) []metric.Metric {
	if hasMessages(run) {
		shown := metrics(metric.PublishDowntime)
		if run.AnyKind(results.TrialKind.HasApplication) {
			shown = append(shown, metrics(metric.ApplicationDowntime, metric.AddedDowntime)...)
		}
		if run.Any(func(f *results.Facts) bool { return f.Messages != nil && !f.Messages.Consumed }) {
			return shown
		}
		return append(shown, metrics(metric.DeliveryDowntime, metric.BacklogTime)...)
	}
	downtime := run.DowntimeMetric().Metric()
	shown := []metric.Metric{downtime}
	if behind := metric.SilentlyBehind.Metric(); measuredUnderFaults(systems, behind) {
		shown = append(shown, behind)
	}
	if election := metric.NewLeader.Metric(); !measuredUnderFaults(systems, downtime) && measuredUnderFaults(systems, election) { // the run has no probes
		shown = append(shown, election)
	}
	return append(shown, otherDowntimes(eachRow(systems, faults), downtime)...)
}

// lossMetrics are the metrics of what a fault destroyed. In an election, that is also the lock.
func lossMetrics(run *view.Run, systems []*view.System) (shown []metric.Metric) {
	if hasMessages(run) {
		return metrics(metric.LostMessages)
	}
	if lost := metric.LostWrites.Metric(); measuredUnderFaults(systems, lost) {
		shown = append(shown, lost)
	}
	if hasHolders(run) {
		shown = append(shown, holderMetrics()...)
	}
	return shown
}

// faultOverview has a row for each system under each fault: how long it was down and its clients got errors, whether it
// recovered by itself, what it lost, and how often it failed over.
func faultOverview(run *view.Run, systems []*view.System, faults []view.Fault, short bool) Table {
	downtime, shown := run.DowntimeMetric().Metric(), downtimeMetrics(run, systems, faults)
	shown = append(shown, requestMetrics(run, systems, faults)...)
	recoveryAt := len(shown)
	shown = append(shown, lossMetrics(run, systems)...)
	countsLosses := len(shown) > recoveryAt
	if failovers := metric.Failovers.Metric(); measuredUnderFaults(systems, failovers) {
		shown = append(shown, failovers)
	}
	var firstWrites, otherShards, recoveries, losses []Cell
	partial := false
	t := byFault("Faults", systems, faults, shown, func(s *view.System, f view.Fault, in view.Injections, cells []Cell) bool {
		cells[0].Best = run.Wins(s, downtime.ID, f)
		firstWrites = append(firstWrites, firstWriteCell(in))
		otherShards = append(otherShards, value(in.Value(downtime.OfOtherShards())))
		recoveries = append(recoveries, recoveryCell(in, downtime))
		losses = append(losses, uncountedLossCell(in))
		partial = partial || errorsOutlastDowntime(shown, cells)
		return true
	})
	t.Inline, t.Wide = true, true
	first := t.Keys + 1
	for i := range shown {
		t.Columns[first+i].Spread = EstimateOnly
	}
	t.Columns[first].Spread, t.Columns[first].Bars = Interval, true
	if !countsLosses && t.insert(first+recoveryAt, metricColumn(metric.LostWrites.Metric()), losses) {
		t.define("None seen: the durability check passed. To count the lost writes of each fault, set probes.once to true.")
	}
	if t.insert(first+recoveryAt, nameColumn("recovered by itself"), recoveries) {
		t.define("Recovered by itself: the outage ended before the fault was healed.")
	}
	repeated := slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[t.Keys].Value.Estimate > 1 })
	if repeated {
		for i, m := range slices.Backward(shown[:recoveryAt]) {
			if i == 0 || m.ID == metric.ErrorTime || m.ID == metric.ApplicationDowntime {
				t.addWorst(first + i)
			}
		}
		t.define("n: number of injections. Times are medians over them, and worst is the longest.")
	}
	t.explain(run, shown, " while the fault was active")
	if !hasHolders(run) { // a first write before the holder loses its lease says nothing about the recovery
		t.addFirstWrites(firstWrites)
	}
	t.addOtherShards(run, otherShards)
	if !repeated {
		t.drop(t.Keys)
	}
	if len(run.Systems) == 1 {
		t.drop(1)
		t.Grouped = false
	}
	if note := longestPartialOutage(run, systems, faults); note != "" {
		t.note(note)
	} else if partial {
		t.note("Where errors outlast the downtime, some requests failed while others succeeded.")
	}
	t.noteOtherFailovers(systems)
	t.noteNeverCaughtUp(systems, faults)
	if short {
		t.noteQuickCatchUps(run, systems)
	}
	t.noteBest(run)
	return t
}

// requestMetrics chooses what [faultOverview] says about the workload.
func requestMetrics(run *view.Run, systems []*view.System, faults []view.Fault) []metric.Metric {
	if hasHolders(run) { // the rate of guarded writes is arbitrary, so their statistics add nothing to the downtime
		return nil
	}
	shown := []metric.Metric{metric.ErrorTime.Metric().Summarized()}
	if !hasMessages(run) {
		shown = append(shown, goodRequests())
	}
	down := false
	eachRow(systems, faults)(func(s source) { down = down || s.Value(run.DowntimeMetric().Metric()).Max().Estimate > 0 })
	if !down { // the faults can only have slowed the system down
		shown = append(shown, metric.LatencyP99.Metric())
	}
	if retriesAfterTimeout(run) {
		shown = append(shown, metric.RecoveryAfterHeal.Metric())
	}
	return slices.DeleteFunc(shown, func(m metric.Metric) bool { return !measuredUnderFaults(systems, m) })
}

// errorsOutlastDowntime reports whether a row's error time exceeds all of its downtimes by what counts as a partial outage.
func errorsOutlastDowntime(shown []metric.Metric, cells []Cell) bool {
	var errors, downtime float64
	for i, m := range shown {
		switch v := cells[i].Value; {
		case m.ID == metric.ErrorTime:
			errors = v.Lower
		case m.Group == flaws.Downtime && v.Present():
			downtime = max(downtime, v.Estimate+v.Resolution, v.Shared())
		}
	}
	return errors > downtime+metric.PartialFloor
}

// longestPartialOutage describes the row with the longest partial outage, or returns "". Late requests count in it, so
// no time in the table may show it.
func longestPartialOutage(run *view.Run, systems []*view.System, faults []view.Fault) (note string) {
	var longest float64
	var began analysis.MS // breaks a tie, because the order of the faults in the scenario must not
	for _, f := range faults {
		for _, s := range systems {
			in := s.Under(f)
			v := in.Value(metric.PartialOutage.Metric())
			if !(v.Estimate > 0) || v.Estimate < longest || v.Estimate == longest && in.Episodes[0].Start >= began || hasHolders(run) {
				continue
			}
			longest, began = v.Estimate, in.Episodes[0].Start
			where, length := FaultName(f), millis(analysis.MS(longest))
			if len(run.Systems) > 1 {
				where += " in " + s.Name
			}
			if v.Censored {
				length = "at least " + length
			}
			note = fmt.Sprintf("Longest partial outage: %.0f%% of the requests failed or were late for %s under %s.",
				100*in.Value(metric.PartialOutageShare.Metric()).Estimate, length, where)
		}
	}
	return note
}

// addWorst inserts the longest sample of each value after a column.
func (t *Table) addWorst(column int) {
	var cells []Cell
	for _, row := range t.Rows {
		cell := value(row[column].Value.Max())
		if cell.Value.Estimate == 0 && !cell.Value.Censored { // it would repeat the median
			cell = Cell{}
		}
		cells = append(cells, cell)
	}
	worst := t.Columns[column].headed("worst").spread(EstimateOnly)
	worst.Bars = false
	t.insert(column+1, worst, cells)
}

// recoveryCell says in how many of the injections behind a downtime the service came back without help.
func recoveryCell(in view.Injections, downtime metric.Metric) Cell {
	used, _ := in.Behind(downtime)
	all := len(used)
	down := len(slices.DeleteFunc(used, func(e metric.Episode) bool { return !e.NeverRecovered() && !e.DownAtEnd() }))
	switch worst := in.Value(downtime).Max(); {
	case all == 0 || !worst.Present():
		return Cell{}
	case down == all:
		return Cell{Text: "no", Severity: view.Warning}
	case down > 0:
		return Cell{Text: fmt.Sprintf("%d of %d", all-down, all), Severity: view.Warning}
	case worst.Censored:
		return text("unknown")
	case !slices.ContainsFunc(in.Episodes, func(e metric.Episode) bool { return e.HadOutage() }) && worst.Estimate == 0:
		return text("no outage")
	}
	return text("yes")
}

// uncountedLossCell stands for the lost writes of a run whose probes do not count them. The durability check covers
// whole trials, so it cannot say which fault lost a write.
func uncountedLossCell(in view.Injections) Cell {
	var trials []*analysis.Summary
	for _, e := range in.Episodes {
		trials = appendNew(trials, e.Trial)
	}
	for _, p := range view.NewSystem("", trials).Properties() {
		switch {
		case p.Check != "durable":
		case p.Violated+p.Anomalous > 0:
			return Cell{Text: "some in the trial", Severity: view.Warning}
		case p.Passed+p.Clean == view.CountTrials(trials):
			return text("none seen")
		case p.Inconclusive > 0:
			return text("unknown")
		}
	}
	return Cell{}
}

// noteOtherFailovers counts the failovers that belong to no injection.
func (t *Table) noteOtherFailovers(systems []*view.System) {
	for _, s := range systems {
		others := 0
		for _, trial := range s.Trials {
			others += metric.FailoversWithoutFault(trial)
		}
		if others == 0 {
			continue
		}
		who := "The system"
		if len(systems) > 1 {
			who = s.Name
		}
		t.note(fmt.Sprintf("%s also had %s without a fault.", who, humanize.Count(others, "failover")))
	}
}

// requestsUnderFaults has the details of the workload that [faultOverview] leaves out. If short is set, its only latency
// is the p99.
func requestsUnderFaults(run *view.Run, systems []*view.System, short bool) Table {
	if len(run.Faults) == 0 || short && (hasHolders(run) || !schedulesFaults(run)) {
		return Table{}
	}
	downtime, shown := run.DowntimeMetric().Metric(), metrics(metric.ErrorRate, metric.LatencyP99)
	if !short {
		shown = metric.FaultLatencyTable.Metrics(metric.FaultErrorRate)
	}
	partial := metric.PartialOutage.Metric()
	if slices.ContainsFunc(systems, func(s *view.System) bool { return injectionsOf(s, "").Value(partial).Max().Estimate > 0 }) {
		shown = append(shown, partial)
	}
	unexplained := false
	t := byFault("Requests under each fault", systems, run.Faults, shown, func(_ *view.System, _ view.Fault, in view.Injections, cells []Cell) bool {
		addAffected(in, shown, cells)
		down := in.Value(downtime)
		unexplained = unexplained || failedWhileUp(*cells[0].Value, max(down.Estimate, down.Shared())/activeTime(in))
		return slices.ContainsFunc(cells, func(c Cell) bool { return c.Value.Present() })
	})
	t.Inline, t.detail = true, true
	if !short {
		t.define("Medians over n injections, of the requests that were scheduled while the fault was active. Latency counts successful ones only.")
	}
	t.explain(run, shown, " while the fault was active")
	if unexplained {
		t.note(errorsWithoutDowntime(run))
	}
	if len(run.Systems) == 1 {
		t.drop(1)
		t.Grouped = false
	}
	return t.pruned()
}
