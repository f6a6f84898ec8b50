package section

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/internal/base/humanize"
	"nines/results"
)

// timeouts shows the trade-off of the election timeout, if a matrix varies it.
func timeouts(r *Report) Table {
	downtime := metricColumn(metric.Downtime.Metric())
	t := newTable("Election timeouts", 2, nameColumn("system"), nameColumn("election timeout"), nameColumn("heartbeat"), numberColumn("leader crashes"),
		downtime.headed("median downtime"), downtime.headed("max downtime"), numberColumn("unnecessary elections per hour"))
	for _, c := range plot.TimeoutCurves(r.Summaries) {
		for _, p := range c.Points {
			validity := pointValidity(c.System, metric.Downtime, func(f *results.Facts) bool {
				return f.Election == p.Election && f.ElectionMax == p.ElectionMax && f.Heartbeat == p.Heartbeat
			})
			var outages []metric.Sample
			for _, ms := range p.Out {
				outages = append(outages, metric.Observed(ms, p.Censored))
			}
			out, hourly := view.MedianOfSamples(metric.Milliseconds, outages, validity), view.Exact(metric.Plain, p.Hourly())
			hourly.Validity = validity
			hourly.Floor = 3 / p.Hours // the rule of three
			t.add(text(c.Name), text(humanize.Range(p.Election, p.ElectionMax)), text(humanize.Span(p.Heartbeat)), count(len(p.Out)), value(out), value(out.Max()), value(hourly))
		}
	}
	t.note(unnecessaryElections)
	for _, s := range r.Run.Cells {
		if f := s.Facts(); setting(f, "timing") != "" {
			t.note(fmt.Sprintf("In the other tables, %s has an election timeout of %s.", s.Name, humanize.Range(f.Election, f.ElectionMax)))
		}
	}
	return t
}

const unnecessaryElections = "An election is unnecessary if no node had stopped. If none was seen, the rate is a 95% upper bound."

func timeoutAnswer(r *Report) []Table {
	t := timeouts(r)
	elections := t.pivot("Unnecessary elections per hour, by election timeout", 0, 6)
	elections.note(unnecessaryElections)
	return []Table{t.pivot("Median downtime after a leader crash, by election timeout", 0, 4), elections}
}

// timeoutAdvice names the shortest safe election timeout of each system whose trials are valid.
func timeoutAdvice(r *Report) (all []Message) {
	for _, c := range plot.TimeoutCurves(r.Summaries) {
		if !c.Mark().Trusted() || len(c.Points) == 0 {
			continue
		}
		m := Message{Severity: view.Warning, Label: c.Name, Text: "on this network, even the longest election timeout tested caused unnecessary elections."}
		if at := c.Edge(); at >= 0 {
			timeout := humanize.Range(c.Points[at].Election, c.Points[at].ElectionMax)
			m.Severity, m.Text = view.Info, "on this network, "+timeout+" is the shortest election timeout tested that caused no unnecessary election."
			if at == 0 {
				m.Text = "on this network, even the shortest election timeout tested, " + timeout + ", caused no unnecessary election."
			}
		}
		all = append(all, m)
	}
	return all
}

const snapshotAxis = "snapshot_every"

// snapshots shows what snapshots cost in throughput and save on a restart, if a matrix varies the
// number of log entries between them.
func snapshots(r *Report) Table {
	if !r.varies(snapshotAxis) {
		return Table{}
	}
	shown := metrics(metric.Throughput, metric.LatencyP99, metric.SyncsPerOp)
	t := newTable("Snapshot interval", 2, nameColumn("system"), nameColumn("entries between snapshots"))
	t.addColumns(EstimateOnly, shown)
	t.Columns = append(t.Columns, numberColumn("restarts"), numberColumn("median restart time"), numberColumn("max restart time"))
	for _, system := range view.Group(r.Run.Trials, func(f *results.Facts) string { return analysis.LabelWithout(f, snapshotAxis) }) {
		for _, s := range view.Group(system.Trials, func(f *results.Facts) string { return setting(f, snapshotAxis) }) {
			t.addValues(s, shown, text(system.Name), text(s.Name))
			restart, last := restartTime(s), len(t.Rows)-1
			t.Rows[last] = append(t.Rows[last], count(restart.N), value(restart), value(restart.Max()))
		}
	}
	t.note("Throughput and latency cover whole trials. The restart time runs from starting a node until it answers a probe; by then it has read its snapshot and log, but may not have caught up.")
	return t
}

func restartTime(s *view.System) view.Value {
	used, status := s.Select(func(*analysis.Episode) bool { return true }).Used()
	var times []float64
	for _, e := range used {
		for _, n := range e.ByNode {
			if gap := n.Inject.Gap; slices.Contains(e.Nodes, n.Node) && !gap.Censored && gap.Start+gap.Length > e.HealFrom {
				times = append(times, float64(gap.Start+gap.Length-e.HealFrom))
			}
		}
	}
	return view.MedianOf(metric.Milliseconds, times, view.Validity{Status: status, Reasons: s.ReasonsLike(metric.FaultyNodeDowntime)})
}

func snapshotAnswer(r *Report) []Table {
	t := snapshots(r)
	return []Table{t.pivot("Throughput, by log entries between snapshots", 0, 2), t.pivot("Median restart time, by log entries between snapshots", 0, 6)}
}

// redundancy shows what replicas cost and what they survive. It is shown if a matrix varies the
// number of nodes, and runs each size both in a closed loop and at one fixed rate.
func redundancy(r *Report) []Table {
	var loads []string
	rate := ""
	for _, t := range r.Run.Trials {
		if loads = appendNew(loads, setting(&t.Facts, "load")); t.Facts.Rate > 0 {
			rate = load(&t.Facts)
		}
	}
	if len(loads) != 2 || rate == "" || !r.Run.Any(func(f *results.Facts) bool { return f.Rate <= 0 }) || !r.varies("nodes") || len(r.Run.Faults) == 0 {
		return nil
	}
	family := func(f *results.Facts) string {
		return analysis.LabelWithout(f, append(analysis.ScheduleAxes(f), "nodes", "load")...)
	}
	throughput, latency, downtime := metric.BaselineThroughput.Metric(), metrics(metric.BaselineP50, metric.BaselineP99), r.Run.DowntimeMetric().Metric()
	price := newTable("Cost of replication, before the first fault", 1, nameColumn("cluster"))
	price.addColumns(EstimateOnly, append([]metric.Metric{throughput}, latency...))
	price.note("Throughput is that of a closed loop. Latency is that of successful requests at " + rate + ".")
	benefit := newTable("Downtime by cluster size, at "+rate, 2, nameColumn("cluster"), nameColumn("fault"), metricColumn(downtime).spread(Interval), numberColumn("recovered before the restart"))
	for _, system := range view.Group(r.Run.Trials, family) {
		sizes := view.Group(system.Trials, func(f *results.Facts) string { return system.Name + ", " + humanize.Count(len(f.Nodes), "node") })
		slices.SortStableFunc(sizes, func(a, b *view.System) int { return cmp.Compare(len(a.Facts().Nodes), len(b.Facts().Nodes)) })
		for _, size := range sizes {
			only := func(closed bool) *view.System {
				return view.NewSystem(size.Name, slices.DeleteFunc(slices.Clone(size.Trials), func(t *analysis.Summary) bool { return closed != (t.Facts.Rate <= 0) }))
			}
			open := only(false)
			price.addValues(open, latency, systemCell(size), value(only(true).Value(throughput)))
			for _, f := range r.Run.Faults {
				if in := open.Under(f); in.Scheduled() {
					benefit.add(systemCell(size), text(FaultName(f)), value(in.Value(downtime)), recoveredBeforeHealing(in))
				}
			}
		}
	}
	return []Table{price, benefit}
}

func recoveredBeforeHealing(in view.Injections) Cell {
	used, status := in.Used()
	if len(used) == 0 || !used[0].Trial.Gaps.Measured {
		return absent(metric.NotApplicable)
	}
	recovered := 0
	for _, e := range used {
		if gap := e.Inject.Gap; !gap.Censored && gap.Start+gap.Length < e.HealFrom {
			recovered++
		}
	}
	c := count(recovered).with(status)
	c.Value.Base, c.OfBase = float64(len(used)), true
	return c
}

func redundancyAnswer(r *Report) []Table {
	all := redundancy(r)
	if all == nil {
		return nil
	}
	all[0].Inline = true
	return []Table{all[0], all[1].pivot("Median "+all[1].Columns[2].Heading+", by fault", 0, 2)}
}
