package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/results"
)

// BenchLines returns the lines of bench.txt, one for each trial with all its parts. Repeats of a cell have the same name.
// A line has its own units first, and then those of go test -bench.
//
// The format cannot mark a value, so a line lacks the invalid ones. A metric that is infinite, only a bound or a weak
// percentile in one repeat is omitted from all of them.
func BenchLines(summaries []analysis.Summary) []results.BenchLine {
	run := view.Of(summaries)
	all := view.WholeTrials(run.Trials)
	unequal := len(results.MachineKinds(run.Facts())) > 1
	lines := make([]results.BenchLine, len(all))
	cells := map[string][]int{}
	for i, trial := range all {
		if unequal {
			lines[i].Machine = trial[0].Facts.Machine
		}
		if trial[0].Facts.Expect == "" { // a negative control is no benchmark
			lines[i].Name = benchName(trial)
			name := fmt.Sprint(lines[i].Name)
			cells[name] = append(cells[name], i)
		}
	}
	for _, repeats := range cells {
		var trials []*analysis.Summary
		for _, i := range repeats {
			trials = append(trials, all[i]...)
		}
		for _, m := range benchMetrics(trials[0]) {
			unit := cmp.Or(m.Bench, strings.NewReplacer("ops_s", "ops/s", "_", "-").Replace(string(m.ID)))
			for k, x := range view.NewSystem("", trials).Unmarked(m) {
				if line := &lines[repeats[k]]; !math.IsNaN(x) {
					line.Values = append(line.Values, results.Measured{Value: x, Unit: unit})
				}
			}
		}
		for _, g := range GoMetrics(len(trials[0].Episodes) > 0) {
			for k, x := range g.perTrial(trials) {
				line := &lines[repeats[k]]
				hasUnit := slices.ContainsFunc(line.Values, func(v results.Measured) bool { return v.Unit == g.Unit })
				if !math.IsNaN(x) && !hasUnit {
					line.Values = append(line.Values, results.Measured{Value: x, Unit: g.Unit})
				}
			}
		}
	}
	return slices.DeleteFunc(lines, func(l results.BenchLine) bool { return l.Values == nil })
}

// benchName is the name of a trial in bench.txt, with the faults of all its parts.
// It has a key for everything that can differ between trials, including matrix axes, so that
// benchstat can use any of them for rows or columns. Axes over nodes or faults map to the keys that are
// always present.
func benchName(trial view.Trial) []results.Setting {
	f := &trial[0].Facts
	var axes []string
	name := []results.Setting{{}, {Key: "nodes", Value: strconv.Itoa(len(f.Nodes))}, {Key: "workload", Value: f.Workload}}
	faults := results.Setting{Key: "fault", Value: injectedFaults(trial)}
	for _, v := range f.Variant {
		axes = append(axes, v.Name)
		if v.Name != "nodes" && v.Name != faults.Key {
			name = append(name, results.Setting{Key: v.Name, Value: v.Value})
		}
	}
	name[0] = results.Setting{Key: "system", Value: analysis.LabelWithout(f, axes...)}
	return append(name, faults)
}

// injectedFaults lists the distinct faults that were injected, in order.
func injectedFaults(trial view.Trial) string {
	var names []string
	for _, part := range trial {
		for _, e := range part.Episodes {
			if e.NA == "" && !slices.Contains(names, e.Fault) {
				names = append(names, e.Fault)
			}
		}
	}
	return cmp.Or(strings.Join(names, "+"), "none")
}

// benchMetrics returns the metrics of bench.txt for the repeats of a trial.
func benchMetrics(s *analysis.Summary) []metric.Metric {
	all := slices.DeleteFunc(metric.All(), func(m metric.Metric) bool { return m.Bench == "" })
	for _, m := range metric.Benchmarked() {
		all = append(all, m.Summarized())
	}
	return slices.DeleteFunc(all, func(m metric.Metric) bool {
		return isSimulatedThroughput(s, m) || m.ID.OfBaseline() && len(s.Episodes) == 0
	})
}

// A GoMetric is a metric as go test -bench reports it.
type GoMetric struct {
	Unit   string // such as p99-sec
	Better results.Wish

	id metric.ID
}

// GoMetrics lists what a Go benchmark reports for a scenario with faults, or for one without.
func GoMetrics(faults bool) (all []GoMetric) {
	for _, m := range metric.All() {
		unit := m.GoBench.NoFaults
		if faults {
			unit = m.GoBench.Faults
		}
		if unit != "" {
			all = append(all, GoMetric{Unit: unit, Better: m.Better, id: m.ID})
		}
	}
	return all
}

// Of returns the value over at least one trial of a system, as in the summary of a run, and the worst that it may be.
// A count is per trial. The value is NaN if there is none, and is itself only a bound if censored is set.
func (g GoMetric) Of(trials []analysis.Summary) (value, worst float64, censored bool) {
	return g.of(view.Of(trials).Trials)
}

func (g GoMetric) of(trials []*analysis.Summary) (value, worst float64, censored bool) {
	m := g.id.Metric().Summarized()
	v := view.NewSystem("", trials).Measure(m)
	scale := 1.0
	switch {
	case m.Unit == metric.Milliseconds:
		scale = 1e-3
	case m.Unit == metric.Ratio:
		scale = 100
	case m.Aggregate == metric.Sum:
		scale /= float64(view.CountTrials(trials))
	}
	if m.Better == results.More {
		return scale * v.Estimate, scale * v.Lower, v.AtMost()
	}
	return scale * v.Estimate, scale * v.Upper, v.Censored
}

// perTrial returns what a benchmark of one iteration would report for each trial. Like [view.System.Unmarked], it has
// NaN for an invalid value, and is nil if one value is only a bound.
func (g GoMetric) perTrial(trials []*analysis.Summary) []float64 {
	m := g.id.Metric().Summarized()
	if isSimulatedThroughput(trials[0], m) {
		return nil
	}
	values := view.NewSystem("", trials).Unmarked(m)
	whole := view.WholeTrials(trials)
	for i := range values {
		if !math.IsNaN(values[i]) {
			values[i], _, _ = g.of(whole[i])
		}
	}
	return values
}

// isSimulatedThroughput reports whether a metric looks like a capacity, about which virtual time says nothing.
func isSimulatedThroughput(s *analysis.Summary, m metric.Metric) bool {
	return s.Facts.Virtual && m.Group == flaws.Throughput
}
