package verdict

import (
	"slices"
	"sync"

	"nines/analysis/internal/number"
	"nines/analysis/linear"
	"nines/analysis/stats"
	"nines/bench"
)

// Stale summarizes the staleness of the workload's reads: see [linear.Stale].
type Stale struct {
	Reads  int       `json:"reads"`     // successful reads
	Stale  int       `json:"stale"`     // reads of a value that was overwritten before they were sent
	Median number.MS `json:"median_ms"` // time since the overwrite, over the stale reads; NaN if there are none
	Max    number.MS `json:"max_ms"`
}

// stale returns nil if the system claims linearizable reads, declares nothing or stores nothing, and for
// transactional workloads.
func (t *trial) stale() *Stale {
	if r := t.Facts.Guarantees.Reads; r == "" || r == "linearizable" || r == storesNothing || t.Facts.Txns || t.Kind().UsesBroker() {
		return nil
	}
	var (
		mu    sync.Mutex
		reads int
		ages  []float64
	)
	err := t.eachPart(t.Samples, func(ops []bench.Sample) {
		n, a := t.ages(ops)
		mu.Lock()
		defer mu.Unlock()
		reads, ages = reads+n, append(ages, a...)
	})
	if err != nil { // the consistency checks report the error
		return nil
	}
	return staleOf(reads, ages)
}

// ages counts the reads, and returns for each stale one how long its value had been overwritten.
func (t *trial) ages(ops []bench.Sample) (reads int, ages []float64) {
	for i := range ops {
		if t.reads(&ops[i]) {
			reads++
		}
	}
	for _, r := range linear.Stale(ops) {
		if t.reads(&ops[r.Op]) {
			ages = append(ages, float64(number.Millis(r.For)))
		}
	}
	return reads, ages
}

func staleOf(reads int, ages []float64) *Stale {
	out := Stale{Reads: reads, Stale: len(ages), Median: number.NaN(), Max: number.NaN()}
	if len(ages) > 0 {
		out.Median, out.Max = number.MS(stats.Median(ages)), number.MS(slices.Max(ages))
	}
	return &out
}

// reads reports whether an operation is a successful workload read in the measured period.
func (t *trial) reads(s *bench.Sample) bool {
	return s.Class == bench.Main && s.Kind == bench.Read && s.Outcome == bench.OK && s.Due >= 0 && s.Due < t.End
}
