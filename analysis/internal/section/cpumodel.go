package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// cpuTimeOf says what CPU time costs in those of the trials that ran in virtual time, as in "CPU time is free".
func cpuTimeOf(trials []*analysis.Summary) string {
	var costs []results.CPUCosts
	var free []*analysis.Summary
	for _, t := range trials {
		switch {
		case t.Facts.CPUModel != nil:
			costs = appendNew(costs, t.Facts.CPUModel.CPUCosts)
		case t.Facts.Virtual:
			free = append(free, t)
		}
	}
	if len(costs) == 0 {
		return "CPU time is free"
	}
	text := "CPU time is modeled"
	if len(costs) == 1 {
		text += " as " + costs[0].String()
	}
	if len(free) > 0 {
		text += ", but free for " + systemsOf(free)
	}
	return text
}

const modeledNote = "CPU time is modeled: this shows what requests, messages, commands and dependencies cost, and not how fast the code is."

// utilizationOverview shows how unevenly each system loads its modeled nodes.
func utilizationOverview(systems []*view.System) Table {
	busiest := metric.ModeledUtilization.Metric()
	busiest.Label = "busiest node"
	others := metric.Metric{Unit: metric.Ratio, Label: "mean of the others", Join: metric.MeanByTime, Trial: func(s *analysis.Summary) metric.Sample {
		all := slices.Sorted(slices.Values(s.Facts.CPUModel.Utilization()))
		if len(all) < 2 {
			return metric.None()
		}
		others, sum := all[:len(all)-1], 0.0
		for _, busy := range others {
			sum += busy
		}
		return metric.Of(sum / float64(len(others)))
	}}
	shown := []metric.Metric{busiest, others}
	t := newTable("Modeled CPU utilization", 1, nameColumn("system"))
	t.addColumns(EstimateOnly, shown)
	for _, s := range systems {
		if s.Facts().CPUModel != nil {
			t.addValues(s, shown, systemCell(s))
		}
	}
	t.note(modeledNote)
	return t.pruned()
}

// utilizationByNode has a row for each trial, because the busy role can fall to another node in the next one.
func utilizationByNode(r *Report) Table {
	var nodes []string
	trials := slices.DeleteFunc(slices.Clone(r.Run.Trials), func(s *analysis.Summary) bool { return s.Facts.CPUModel.Utilization() == nil })
	for _, s := range trials {
		for _, n := range s.Facts.CPUModel.Nodes {
			nodes = appendNew(nodes, n.Node)
		}
	}
	t := newTable("Modeled CPU utilization by node", 1, nameColumn("trial"))
	for _, node := range nodes {
		t.Columns = append(t.Columns, numberColumn(node))
	}
	for _, s := range trials {
		cells := slices.Repeat([]Cell{absent(metric.NotApplicable)}, len(nodes))
		for i, busy := range s.Facts.CPUModel.Utilization() {
			cells[slices.Index(nodes, s.Facts.CPUModel.Nodes[i].Node)] = exact(metric.Ratio, busy)
		}
		t.add(append([]Cell{trialCell(s)}, cells...)...)
	}
	t.define("Utilization is the fraction of the measured period in which a node had work, including the work for probes. Under a CPU quota, the same work takes longer.")
	return t
}

// fullQueueWarning names the trials in which the limit of a modeled node's queue shed load.
func fullQueueWarning(run *view.Run) []Message {
	var trials []*analysis.Summary
	dropped := 0
	for _, s := range run.Trials {
		if s.Facts.CPUModel == nil {
			continue
		}
		for _, n := range s.Facts.CPUModel.Nodes {
			if n.Dropped > 0 {
				trials = appendNew(trials, s)
				dropped += int(n.Dropped)
			}
		}
	}
	if dropped == 0 {
		return nil
	}
	return []Message{{Severity: view.Warning, Label: "Warning", Text: fmt.Sprintf("In %s, the full queue of a modeled node dropped %s. "+
		"A longer queue could take longer to recover. To stay below its limit, raise the costs and lower the load in proportion.",
		trialsOf(trials), humanize.Count(dropped, "input"))}}
}
