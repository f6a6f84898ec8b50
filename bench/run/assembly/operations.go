package assembly

import (
	"math"
	"time"

	"nines/bench/run/setup"
	"nines/bench/scenario"
)

// Operations are the expected numbers of a trial's operations.
type Operations struct {
	Preload, Probes, Final float64
	Load                   float64       // 0 in a closed loop, whose rate is unknown
	Period                 time.Duration // of the load and the probes, with the warm-up
	Txns                   bool          // the load consists of transactions
}

// Total returns the number of all operations.
func (o Operations) Total() float64 { return o.Preload + o.Probes + o.Load + o.Final }

// finalReadRate is a typical number of final reads per second. They stop at a time limit.
const finalReadRate = 20_000

// OperationsOf estimates the operations of a trial that runs all its remaining episodes.
func OperationsOf(p Trial) Operations { return operationsIn(p, Usual.loadTime(p, math.MaxInt)) }

func operationsIn(p Trial, d time.Duration) (o Operations) {
	s := p.Scenario
	o.Period = d
	o.Probes = s.Probes.Rate * float64(NodesOf(s, p.System)) * d.Seconds()
	o.Final = min(float64(s.Workload.Keys), finalReadRate*(s.Settle+s.Load.Abandon).Seconds())
	if s.Load.Arrivals != scenario.Closed {
		profile := s.Load.Profile()
		o.Load = profile.Mean(s.Duration) * d.Seconds()
	}
	w := setup.WorkloadOf(s.Workload.Name)
	o.Txns = w.Txns()
	if s.Workload.Preload && w.Preloads() {
		o.Preload = float64(s.Workload.Keys)
	}
	return o
}
