package speed

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
)

// A Bin is one slice of the timeline. It counts Main operations.
type Bin struct {
	Due  uint32    `json:"due"`            // operations due in the bin
	Good uint32    `json:"good"`           // the subset of Due that met the deadline
	Late uint32    `json:"late,omitempty"` // the subset of Due that succeeded after the deadline
	Done uint32    `json:"done"`           // successful completions in the bin
	P50  number.MS `json:"p50_ms"`         // response time of the operations due in the bin
	P99  number.MS `json:"p99_ms"`
	Max  number.MS `json:"max_ms"`
}

// rates returns the successful and the good completions per second in the measured period.
func (t *trial) rates() (throughput, goodput float64) {
	seconds := t.End.Seconds()
	return number.Ratio(float64(record.CountBetween(t.Done, 0, t.End)), seconds), number.Ratio(float64(record.CountBetween(t.Good, 0, t.End)), seconds)
}

// timeline divides the measured period into bins. Their percentiles are meant for plotting, and are
// computed even for very few operations.
func (t *trial) timeline() []Bin {
	bins := make([]Bin, (t.End+t.TimelineBin-1)/t.TimelineBin)
	rest := t.Requests
	for i := range bins {
		from := time.Duration(i) * t.TimelineBin
		to := min(from+t.TimelineBin, t.End)
		n := record.CountBetween(t.Due, from, to)
		bins[i] = t.bin(rest[:n])
		bins[i].Done = uint32(record.CountBetween(t.Done, from, to))
		rest = rest[n:]
	}
	return bins
}

// bin summarises the operations that were due in one bin.
func (t *trial) bin(ops []*bench.Sample) Bin {
	b := Bin{Due: uint32(len(ops)), P50: number.NaN(), P99: number.NaN(), Max: number.NaN()}
	if len(ops) == 0 {
		return b
	}
	for _, s := range ops {
		if s.Good(t.Facts.Deadline) {
			b.Good++
		} else if s.Outcome == bench.OK {
			b.Late++
		}
	}
	v := responses(ops)
	slices.Sort(v)
	n := len(v)
	b.P50, b.P99, b.Max = number.Millis(v[stats.Rank(0.5, n)-1]), number.Millis(v[stats.Rank(0.99, n)-1]), number.Millis(v[n-1])
	return b
}
