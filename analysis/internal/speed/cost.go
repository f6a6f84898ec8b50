package speed

import (
	"math"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// Servers is the resource usage of all nodes' processes.
type Servers struct {
	CPU    float64 `json:"cpu_us_per_op"` // also included in [PerOp]
	Memory float64 `json:"memory_mb"`     // memory in use at the end of the measured period
}

// PerOp is the cost of one successful request of the workload.
type PerOp struct {
	CPU      float64 `json:"cpu_us"`
	Messages float64 `json:"messages"`
	Bytes    float64 `json:"bytes"`
	Syncs    float64 `json:"syncs"`
}

// spent returns the resources that the workload used alone or, if that was not measured apart, those of the
// measured period.
func (t *trial) spent() results.WorkloadCost {
	f := &t.Facts
	if f.WorkloadCost != nil {
		return *f.WorkloadCost
	}
	spent := results.WorkloadCost{Requests: t.succeeded(), CPU: f.CPU, Cost: f.Cost}
	if f.Usage != nil && f.Usage.Servers != nil {
		spent.ServerCPU = f.Usage.Servers.CPU
	}
	return spent
}

// perOp divides the resources by the successful requests.
func (t *trial) perOp() PerOp {
	if !t.Kind().HasNodeStates() {
		return PerOp{math.NaN(), math.NaN(), math.NaN(), math.NaN()}
	}
	spent := t.spent()
	per := func(total float64) float64 { return number.Ratio(total, float64(spent.Requests)) }
	cpu := per(float64(spent.CPU) / float64(time.Microsecond))
	if t.Facts.Virtual || t.Facts.Unmetered() { // CPU time was not measured
		cpu = math.NaN()
	}
	if t.Facts.Uncounted {
		return PerOp{cpu, math.NaN(), math.NaN(), math.NaN()}
	}
	syncs := per(float64(spent.Cost.Syncs))
	if t.Facts.Implementation.OwnFiles {
		syncs = math.NaN()
	}
	return PerOp{
		CPU:      cpu,
		Messages: per(float64(spent.Cost.Messages)),
		Bytes:    per(float64(spent.Cost.Bytes)),
		Syncs:    syncs,
	}
}

// succeeded counts the operations that succeeded in the measured period, including probes.
func (t *trial) succeeded() (n int) {
	if exact := t.Exact(); exact != nil {
		return int(exact.Succeeded)
	}
	for s := range t.Each {
		if s.Outcome == bench.OK && record.IsRequest(s) && s.Done >= 0 && s.Done < t.End {
			n++
		}
	}
	return n
}

// servers returns the servers' resource usage, or nil if the nodes are not separate processes.
func (t *trial) servers() *Servers {
	u := t.Facts.Usage
	if u == nil || u.Servers == nil || t.succeeded() == 0 {
		return nil
	}
	spent := t.spent()
	cpu := number.Ratio(float64(spent.ServerCPU)/float64(time.Microsecond), float64(spent.Requests))
	return &Servers{CPU: cpu, Memory: float64(u.Servers.Memory) / 1e6}
}
