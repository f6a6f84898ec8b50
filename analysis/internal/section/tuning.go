package section

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/sweep"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// timeoutAdvice names the shortest stable election timeout of each system, or says why the run shows none. Systems
// with the same result share a message.
func timeoutAdvice(r *Report) (all []Message) {
	w := sweep.Find(r.Run, sweep.Timeouts)
	if w == nil {
		return nil
	}
	names := map[string][]string{} // by text
	for _, s := range w.Series {
		m := stabilityOf(s)
		if m.Text != "" {
			all = appendNew(all, m)
			names[m.Text] = append(names[m.Text], s.Label())
		}
	}
	for i, m := range all {
		all[i].Label = humanize.All(names[m.Text])
	}
	return all
}

func stabilityOf(s sweep.Series) Message {
	shortest := s.Points[0]
	longest := s.Points[len(s.Points)-1]
	m := Message{Severity: view.Info}
	switch stability, at := s.Stability(); {
	case stability == sweep.StableFromPoint:
		m.Text = "on this network, " + s.Points[at].Label + " is the shortest election timeout tested that caused no unnecessary election."
	case stability == sweep.NeverUnstable && shortest.Cell.LongestLeaderStall() > 0:
		m.Text = fmt.Sprintf("stalls of up to %s caused no unnecessary election, even at a timeout of %s. To find the limit, try shorter timeouts.",
			millis(shortest.Cell.LongestLeaderStall()), shortest.Label)
	case stability == sweep.NeverUnstable:
		m.Text = "this run does not show which election timeout is too short, because nothing in it caused an unnecessary election. " +
			"Add your network's stalls as faults (for an example: nines run timeouts), or try shorter timeouts."
	case stability == sweep.NeverStable && float64(longest.Cell.LongestLeaderStall()) > longest.X:
		m.Severity = view.Warning
		m.Text = fmt.Sprintf("the leader was isolated for up to %s, which is longer than every election timeout tested, and was replaced. "+
			"If it should survive such stalls, try longer timeouts.", millis(longest.Cell.LongestLeaderStall()))
	case stability == sweep.NeverStable:
		m.Severity = view.Warning
		m.Text = "on this network, even the longest election timeout tested caused unnecessary elections."
	}
	return m
}

// replicaCounts shows what replicas cost and what they survive. It is shown if a matrix varies the
// number of nodes, and runs each size both in a closed loop and at one fixed rate.
func replicaCounts(r *Report) []Table {
	var loads []string
	rate := ""
	for _, t := range r.Run.Trials {
		if loads = appendNew(loads, view.Setting(&t.Facts, "load")); t.Facts.Rate > 0 {
			rate = load(&t.Facts)
		}
	}
	if len(loads) != 2 || rate == "" || !r.Run.Any(func(f *results.Facts) bool { return f.Rate <= 0 }) || !r.Run.Varies("nodes") || len(r.Run.Faults) == 0 {
		return nil
	}
	family := func(f *results.Facts) string {
		return analysis.LabelWithout(f, append(analysis.ScheduleAxes(f), "nodes", "load")...)
	}
	throughput, latency, downtime := metric.BaselineThroughput.Metric(), metrics(metric.BaselineP50, metric.BaselineP99), r.Run.DowntimeMetric().Metric()
	price := newTable("Cost of replication, before the first fault", 1, nameColumn("cluster"))
	price.addColumns(EstimateOnly, append([]metric.Metric{throughput}, latency...))
	price.note("Throughput is that of a closed loop. Latency is that of successful requests at " + rate + ".")
	recovered := "recovered before healing"
	if r.Run.StoppedNodes() {
		recovered = "recovered before the restart"
	}
	benefit := newTable("Downtime by cluster size, at "+rate, 2, nameColumn("cluster"), nameColumn("fault"), metricColumn(downtime).spread(Interval), numberColumn(recovered))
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
	all := replicaCounts(r)
	if all == nil {
		return nil
	}
	all[0].Inline = true
	return []Table{all[0], all[1].pivot("Median "+all[1].Columns[2].Heading+", by fault", 0, 2)}
}
