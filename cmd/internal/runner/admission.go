package runner

import (
	"cmp"
	"time"

	"nines/bench/run/usage"
)

// The conditions under which a trial may start beside others. Starting a cluster takes far more CPU time
// than running it, so the thresholds leave room for that burst.
const (
	// admissionInterval is the time between two starts, and the period over which the load is measured.
	admissionInterval = 2 * time.Second

	trialsPerCPU   = 8
	maxCPU         = 0.6
	maxLightCPU    = 0.8
	maxCPUPressure = 0.4
	maxIOPressure  = 0.5
	clusterMemory  = 1.5e9 // bytes that a starting cluster may yet allocate
	assumedDemand  = 0.5   // CPUs, for a system of which no trial has finished
)

// admission decides whether the machine has capacity for another trial.
//
// The measured load alone is not enough, because a cluster is nearly idle while it forms and while it is
// down. So each trial also reserves the CPUs that the latest trial of its system used.
type admission struct {
	jobs   Jobs
	cpus   int
	demand map[string]float64 // CPUs per trial, by system label
	// light means that a cluster starts without a burst, and then only waits for its first election. Many may start at once.
	light bool
}

// record notes how many CPUs a finished trial used.
func (a *admission) record(j *job) {
	f := &j.summary.Facts
	if f.Failure != "" || f.Duration <= 0 {
		return
	}
	if a.demand == nil {
		a.demand = make(map[string]float64)
	}
	a.demand[j.System.Label] = f.CPU.Seconds() / f.Duration.Seconds()
}

// admits reports whether next may start beside the running jobs. A fixed number of jobs waits only for memory.
func (a *admission) admits(next *job, running []*job, load usage.MachineLoad) bool {
	expected := func(j *job) float64 { return cmp.Or(a.demand[j.System.Label], assumedDemand) }
	starting, reserved, measured := 0, 0.0, load.CPU*float64(a.cpus)
	for _, j := range running {
		reserved += a.demand[j.System.Label]
		if j.stage.Starting() {
			starting++
			measured += expected(j)
		}
	}
	if load.Available < float64(1+starting)*clusterMemory {
		return false
	}
	needed := (max(reserved, measured) + expected(next)) / float64(a.cpus)
	fits := starting < a.cpus && needed <= maxCPU
	if a.light {
		fits = needed <= maxLightCPU
	}
	return !a.jobs.auto() || fits && load.CPUPressure <= maxCPUPressure && load.IOPressure <= maxIOPressure
}
