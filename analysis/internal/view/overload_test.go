package view

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/results"
)

func TestOverloaded(t *testing.T) {
	for name, c := range map[string]struct {
		served         [2]uint32 // of 100 per second, in each half of the trial
		rejected, late uint64
		want           bool
	}{
		"half of the rate":     {served: [2]uint32{50, 50}, late: 500, want: true},
		"just below the rate":  {served: [2]uint32{95, 95}, late: 500, want: true},
		"slow but steady":      {served: [2]uint32{100, 100}, late: 1200},
		"a backlog that waves": {served: [2]uint32{130, 70}, late: 500},
		"one early stall":      {served: [2]uint32{70, 100}, late: 100},
		"aborted transactions": {served: [2]uint32{80, 80}, rejected: 240, late: 500},
		"lost requests":        {served: [2]uint32{90, 90}},
	} {
		s := analysis.Summary{Facts: results.Facts{Rate: 100, Duration: 12 * time.Second}, BinMS: 1000}
		for second := range 12 {
			s.Timeline = append(s.Timeline, analysis.Bin{Due: 100, Done: c.served[second/6], QuickErrors: uint32(c.rejected / 12)})
		}
		ok := 6 * uint64(c.served[0]+c.served[1])
		s.Counts = analysis.Counts{Due: 1200, OK: ok, Good: ok - c.late, Rejected: c.rejected}
		s.QuickErrors = &c.rejected
		s.Throughput = float64(ok) / 12
		if got := Overloaded(&s); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
