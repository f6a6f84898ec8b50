package calibrate

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"nines/analysis/project"
)

// syntheticSystems returns the synthetic systems, ranging from one that always fails over to one that never does.
func syntheticSystems() []syntheticSystem {
	usual, back := lognormal(1.2, 0.3), lognormal(0.5, 0.5)
	reboot := project.Lognormal{Mu: 6.5, Sigma: 0.9} // median 11 min, p95 49 min
	of := func(name string, stuck float64) syntheticSystem {
		return syntheticSystem{Name: name, Stuck: stuck, Failover: usual, Back: back, Rate: 2, Repair: reboot, Lengths: []float64{3, 6, 600}, Watch: 10}
	}
	all := []syntheticSystem{of("all fail over", 0), of("1 in 20 until the repair", 0.05), of("1 in 5 until the repair", 0.2),
		of("half until the repair", 0.5), of("4 in 5 until the repair", 0.8), of("all until the repair", 1)}

	tail := of("failovers with a long tail", 0)
	tail.Failover = lognormal(1.5, 1.5)
	tail.LongTail = true
	two := of("bimodal: a second election in 1 of 4", 0.1)
	two.Failover = either(0.25, lognormal(25, 0.4), usual)
	slow := of("failovers longer than short faults", 0.1)
	slow.Failover = lognormal(8, 0.3)
	few := of("3 of 4 do nothing", 0.05)
	few.None = 0.75
	cut := of("censored: back after the watch ended", 0.4)
	cut.Back = lognormal(10, 1)
	days := of("repairs far longer than any fault injected", 0.2)
	days.Repair = project.Lognormal{Mu: 8.88, Sigma: 0.67} // median 2 h
	return slices.Concat(all, []syntheticSystem{tail, two, slow, few, cut, days}, slowFailovers())
}

// slowFailovers returns systems that fail over in 25 to 40 s, as Patroni and Redis Sentinel do by
// default, and whose injected faults last from half to twice that long.
func slowFailovers() (all []syntheticSystem) {
	of := func(name string, lengths ...float64) syntheticSystem {
		return syntheticSystem{
			Name: "failover in 25 to 40 s, " + name, Failover: func(rng *rand.Rand) float64 { return 25 + 15*rng.Float64() },
			Back: lognormal(1, 0.5), Rate: 6, Repair: project.Constant(180), Lengths: lengths, Watch: 10,
		}
	}
	for _, length := range []float64{16, 20, 28, 33, 40, 65} {
		all = append(all, of(fmt.Sprintf("faults of %g s", length), length))
	}
	mixed := of("faults of 16 to 65 s", 16, 33, 65)
	stuck := of("1 in 5 until the repair", 36)
	stuck.Stuck, stuck.Repair = 0.2, project.Exponential(600)
	quick := of("repairs as quick as failovers", 20, 50)
	quick.Repair, quick.Back = project.Exponential(30), lognormal(5, 0.3)
	return append(all, mixed, stuck, quick)
}
