package section

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// readsAndWrites reports whether the workload has both, so that their latencies differ from the overall one.
func readsAndWrites(r *Report) bool {
	return slices.ContainsFunc(r.Run.Trials, func(t *analysis.Summary) bool { return t.Response.Reads != nil && t.Response.Writes != nil })
}

func latencyByAccess(r *Report) Table {
	if !readsAndWrites(r) {
		return Table{}
	}
	t := bySystem(r, "Latency of reads and writes", metric.AccessTable.Metrics())
	if r.Run.HasBaseline() {
		t = bySystem(r, t.Title+" before the first fault", metric.BaselineAccessTable.Metrics())
	}
	t.define("Latency counts successful requests only. Writes include swaps.")
	return t.pruned()
}

func latencyByFault(r *Report) Table {
	shown := metric.FaultLatencyTable.Metrics(metric.FaultErrorRate)
	if readsAndWrites(r) {
		shown = append(shown, metric.FaultAccessTable.Metrics()...)
	}
	t := faultDetails(r, "Latency during each fault", shown, nil)
	t.define("Medians over n injections, of the successful requests that were scheduled while the fault was active.")
	if !slices.ContainsFunc(values([]Table{t}), func(v view.Value) bool { return v.Present() && v.Unit == metric.Milliseconds }) {
		return Table{}
	}
	return t.pruned()
}
