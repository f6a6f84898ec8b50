package speed

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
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

	// QuickErrors is the subset of Due that failed without waiting in a queue, and so is no backlog.
	QuickErrors uint32 `json:"quick_errors,omitempty"`
	// Attempts were sent in the bin, including retries and hedges. It is 0 in all bins if no request had more than one.
	Attempts uint32 `json:"attempts,omitempty"`
}

// rates returns the successful and the good completions per second in the measured period.
func (t *trial) rates() (throughput, goodput float64) {
	seconds := t.Timed(t.LeadIn.End, t.End).Seconds()
	return number.Ratio(float64(t.Done.Count(t.LeadIn.End, t.End)), seconds), number.Ratio(float64(t.Good.Count(t.LeadIn.End, t.End)), seconds)
}

// timeline divides the measured period into bins. Their percentiles are meant for plotting, and are
// computed even for very few operations.
func (t *trial) timeline() []Bin {
	bins := make([]Bin, (t.End+t.TimelineBin-1)/t.TimelineBin)
	var took []time.Duration // of the operations in the current bin
	var current *Bin
	for i := range bins {
		from := time.Duration(i) * t.TimelineBin
		done := t.Done.Count(from, min(from+t.TimelineBin, t.End))
		bins[i] = Bin{Done: uint32(done), P50: number.NaN(), P99: number.NaN(), Max: number.NaN()}
	}
	for s := range t.Requests.All {
		if b := &bins[s.Due/t.TimelineBin]; b != current {
			current.setPercentiles(took)
			current = b
			took = took[:0]
		}
		took = append(took, s.Response())
		current.Due++
		if s.Good(t.Facts.Deadline) {
			current.Good++
		} else if s.Outcome == bench.OK {
			current.Late++
		}
	}
	current.setPercentiles(took)
	for i, n := range t.AttemptsByBin() {
		bins[i].Attempts = uint32(max(0, n))
	}
	return bins
}

// setPercentiles summarises the response times of a bin, if there are any.
func (b *Bin) setPercentiles(took []time.Duration) {
	n := len(took)
	if n == 0 {
		return
	}
	slices.Sort(took)
	b.P50 = number.Millis(took[stats.Rank(0.5, n)-1])
	b.P99 = number.Millis(took[stats.Rank(0.99, n)-1])
	b.Max = number.Millis(took[n-1])
}
