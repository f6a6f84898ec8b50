// Package probeload says how much of a trial's traffic its probes are, for the validity checks and the
// reports.
package probeload

import (
	"nines/internal/trialkind"
	"nines/results"
)

// Field names the scenario field in advice for a trial whose probes [Dominate]. It has no numbers, so that
// a summary can merge the advice for several trials.
const Field = "probes.rate (most requests are probes)"

// Rate returns the probes per second that a trial sent to all its nodes, besides the rate of its workload.
func Rate(f *results.Facts) float64 {
	if f.Probe <= 0 || f.Probing && f.Rate > 0 { // a watch without load records its probes as the workload
		return 0
	}
	return float64(len(f.Nodes)) / f.Probe.Seconds()
}

// Dominate reports whether probes.rate, and not load.rate, decides most of a trial's traffic. A watch and
// an imported history have neither field.
func Dominate(f *results.Facts) bool {
	if !trialkind.Of(f).HasScenario() {
		return false
	}
	workload := f.Rate
	if workload == 0 && !f.Probing && f.Duration > 0 { // a closed loop
		workload = float64(f.Offered) / f.Duration.Seconds()
	}
	return Rate(f) > workload
}
