package results

import (
	"time"

	"nines/bench"
)

// WorkloadCost is what a cluster used while it served only the workload, after the final reads of a trial.
type WorkloadCost struct {
	Duration  time.Duration `json:"duration_ns"`
	Requests  int           `json:"requests"` // those that succeeded; 0 if nothing was measured
	CPU       time.Duration `json:"cpu_ns"`
	ServerCPU time.Duration `json:"server_cpu_ns,omitempty"` // a part of CPU
	Cost      bench.Cost    `json:"cost"`
}
