package rounds

import "nines/analysis"

// Cost is the CPU time of a system, as medians over its rounds.
type Cost struct {
	// CPU is that of nines and all nodes. It is 0 if the nodes do not report theirs, as in an existing cluster.
	CPU float64 `json:"cpu_us_per_op,omitempty"`
	// Own is that of nines alone. It is 0 if the nodes run inside nines, where only a baseline can show it.
	Own float64 `json:"nines_cpu_us_per_op,omitempty"`
	// Busy is the measured CPU time per second.
	Busy float64 `json:"busy_cpus,omitempty"`
}

func costOf(trials []*analysis.Summary) Cost {
	return Cost{
		CPU:  median(trials, func(t *analysis.Summary) float64 { return t.PerOp.CPU }),
		Own:  median(trials, ownCPU),
		Busy: median(trials, busyCPUs),
	}
}

func busyCPUs(t *analysis.Summary) float64 { return t.Facts.CPU.Seconds() / t.Facts.Duration.Seconds() }

func ownCPU(t *analysis.Summary) float64 {
	switch {
	case t.Facts.Unmetered():
		return 1e6 * busyCPUs(t) / t.Throughput
	case t.Servers != nil:
		return t.PerOp.CPU - t.Servers.CPU
	}
	return 0
}

// takenCPUs returns the CPU time per second of other processes and the hypervisor.
func takenCPUs(t *analysis.Summary) float64 {
	u := t.Facts.Usage
	if u == nil || u.Machine == nil {
		return 0
	}
	return (u.Machine.Others + u.Machine.Steal).Seconds() / t.Facts.Duration.Seconds()
}
