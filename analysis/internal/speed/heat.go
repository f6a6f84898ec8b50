package speed

import (
	"math"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Heat is a heat map of a trial's operations by due time and response time.
type Heat struct {
	BinMS     number.MS    `json:"bin_ms"`     // column width; column i starts at i·BinMS
	PerDecade int          `json:"per_decade"` // rows per factor of ten
	Columns   []HeatColumn `json:"columns"`
}

// A HeatColumn counts the operations that were due in one time slice.
type HeatColumn struct {
	Due    uint32 `json:"due"`
	Failed uint32 `json:"failed,omitempty"` // operations that never succeeded; they are in no row
	// Row is the lowest nonempty row, and Counts starts there. Row 0 holds times of up to 1 µs, and row
	// k times above 10^((k-1)/PerDecade) µs.
	Row    int      `json:"row,omitempty"`
	Counts []uint32 `json:"counts,omitempty"`
}

const (
	heatColumns   = 200 // maximum number of columns
	heatPerDecade = 8
)

// heat returns the heat map of the measured period. It is empty if nothing was due.
func (t *trial) heat() Heat {
	if t.Requests.Len() == 0 {
		return Heat{}
	}
	width := heatWidth(t.End)
	h := Heat{BinMS: number.Millis(width), PerDecade: heatPerDecade, Columns: make([]HeatColumn, (t.End+width-1)/width)}
	for s := range t.Requests.All {
		h.Columns[s.Due/width].add(s.Response())
	}
	return h
}

// heatWidth returns the smallest column width that needs at most heatColumns. It is the timeline's bin
// times 1, 2 or 5 times a power of ten.
func heatWidth(end time.Duration) time.Duration {
	for width := record.TimelineBin; ; width *= 10 {
		for _, times := range []time.Duration{1, 2, 5} {
			if width*times*heatColumns >= end {
				return width * times
			}
		}
	}
}

func (c *HeatColumn) add(response time.Duration) {
	c.Due++
	if response == bench.Never {
		c.Failed++
		return
	}
	row := heatRow(response)
	switch {
	case c.Counts == nil:
		c.Row = row
	case row < c.Row:
		c.Counts = append(make([]uint32, c.Row-row, c.Row-row+len(c.Counts)), c.Counts...)
		c.Row = row
	}
	for len(c.Counts) <= row-c.Row {
		c.Counts = append(c.Counts, 0)
	}
	c.Counts[row-c.Row]++
}

func heatRow(d time.Duration) int {
	if d <= time.Microsecond {
		return 0
	}
	return int(math.Ceil(heatPerDecade*math.Log10(float64(d)/float64(time.Microsecond)) - 1e-9))
}

// Top returns the upper bound of a row in milliseconds.
func (h *Heat) Top(row int) float64 {
	return math.Pow(10, float64(row)/float64(max(1, h.PerDecade))-3)
}
