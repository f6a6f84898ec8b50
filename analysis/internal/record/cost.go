package record

import "nines/results"

// CostIncludesProbes reports whether a trial's cost per request is an average over the workload and the probes. That
// is so in the results of earlier releases, and if the workload cannot run alone.
func CostIncludesProbes(f *results.Facts) bool {
	return f.Probe > 0 && !f.Probing && f.WorkloadCost == nil
}
