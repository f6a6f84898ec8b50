package metric

import (
	"slices"

	"nines/analysis/internal/flaws"
	"nines/results"
)

// The metrics of the resources that a system used.
const (
	CPUPerOp           ID = "cpu_us_per_op"
	MessagesPerOp      ID = "messages_per_op"
	BytesPerOp         ID = "bytes_per_op"
	SyncsPerOp         ID = "syncs_per_op"
	ServerCPUPerOp     ID = "server_cpu_us_per_op"
	ServerMemory       ID = "server_memory_mb"
	ModeledUtilization ID = "modeled_cpu_utilization"
)

func costs() []Metric {
	all := []Metric{
		{ID: CPUPerOp, Unit: Microseconds, Requires: RealTime | StartedCluster, Bench: "cpu-us/op",
			Definition: "CPU time per successful operation, of the load generator and all nodes together",
			Trial:      func(s *summary) Sample { return Of(s.PerOp.CPU) }},
		{ID: MessagesPerOp, Unit: Plain, Requires: Counters, Bench: "messages/op",
			Definition: "messages between nodes per successful operation",
			Trial:      func(s *summary) Sample { return Of(s.PerOp.Messages) }},
		{ID: BytesPerOp, Unit: Bytes, Requires: Counters, Bench: "wire-B/op",
			Definition: "bytes sent between nodes per successful operation",
			Trial:      func(s *summary) Sample { return Of(s.PerOp.Bytes) }},
		{ID: SyncsPerOp, Unit: Plain, Requires: Counters, Bench: "syncs/op",
			Definition: "fsyncs per successful operation",
			Trial:      func(s *summary) Sample { return Of(s.PerOp.Syncs) }},
		{ID: ServerCPUPerOp, Unit: Microseconds, Requires: ServerProcesses,
			Definition: "the part of cpu_us_per_op that the server processes used; empty if the nodes run inside nines",
			Trial: func(s *summary) Sample {
				if s.Servers == nil {
					return None()
				}
				return Of(s.Servers.CPU)
			}},
		{ID: ServerMemory, Unit: Megabytes, Requires: ServerProcesses, Join: HighestPart,
			Definition: "memory of all server processes at the end of the measured period",
			Trial: func(s *summary) Sample {
				if s.Servers == nil {
					return None()
				}
				return Of(s.Servers.Memory)
			}},
		{ID: ModeledUtilization, Unit: Ratio, Requires: CPUModel, Join: MeanByTime,
			Definition: "with the model of CPU time, the fraction of the measured period in which the busiest node had work",
			Trial: func(s *summary) Sample {
				if all := s.Facts.CPUModel.Utilization(); all != nil {
					return Of(slices.Max(all))
				}
				return None()
			}},
	}
	for i := range all {
		all[i].Better, all[i].Group = results.Less, flaws.Cost
	}
	return all
}
