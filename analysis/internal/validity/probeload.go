package validity

import (
	"nines/results"
)

// ProbeRateField names the scenario field in advice if [ProbesDominate]. It has no numbers, so that
// a summary can merge the advice for several trials.
const ProbeRateField = "probes.rate (most requests are probes)"

// ProbeRate returns the probes per second that a trial sent to all its nodes, besides the rate of its workload.
func ProbeRate(f *results.Facts) float64 {
	if f.Probe <= 0 || f.Probing && f.Rate > 0 { // a watch without load records its probes as the workload
		return 0
	}
	return float64(len(f.Nodes)) / f.Probe.Seconds()
}

// ProbesDominate reports whether probes.rate, and not load.rate, decides most of a trial's traffic. A watch and
// an imported history have neither field.
func ProbesDominate(f *results.Facts) bool {
	if !results.KindOf(f).HasScenario() {
		return false
	}
	workload := f.Rate
	if workload == 0 && !f.Probing && f.Duration > 0 { // a closed loop
		workload = float64(f.Offered) / f.Duration.Seconds()
	}
	return ProbeRate(f) > workload
}

// rateToLower names the rate in the remedies for an overload. That is probes.rate if a lower rate of the workload would
// barely help.
func rateToLower(f *results.Facts) string {
	if ProbesDominate(f) {
		return ProbeRateField
	}
	return "the rate"
}
