package protocols

import (
	"fmt"
	"time"

	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/workloads"
)

// lease is the duration of a lock lease. It is effectively infinite, because workloads cannot see the
// simulator's clock. A client that got no reply therefore keeps its lock, so the workload needs many
// locks.
const lease = time.Hour

// inserts is an upper bound on the number of inserts in any schedule. It is needed because the final
// reads must be listed before the run.
const inserts = 1000

// withWorkload returns schedule s with its load replaced by the named workload.
func withWorkload(name string, w workloads.Config, s schedule) schedule {
	return func(seed uint64, machine step.New) sim.Config {
		w.Seed = seed
		load, err := workloads.New(name, w)
		if err != nil { // only a mistake in table.go can make the workload invalid
			panic(fmt.Sprintf("controls: %v", err))
		}
		cfg := s(seed, machine)
		cfg.Source = func(int) bench.Source { return load.Source() }
		cfg.Finals = nil
		var op bench.Op
		for all := load.Final(1, 0)(0); all.Next(&op); {
			cfg.Finals = append(cfg.Finals, op)
		}
		for key := w.Keys; load.Object() == bench.Ranges && key < inserts; key++ {
			cfg.Finals = append(cfg.Finals, bench.Op{Kind: bench.Read, Key: key})
		}
		return cfg
	}
}
