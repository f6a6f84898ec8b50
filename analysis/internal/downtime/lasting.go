package downtime

import (
	"math"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
)

// Lasting measures a fault's lasting effect. It compares goodput between recovery and the next fault, or
// the end of the measured period, with the baseline before the first fault. For an episode that did not
// recover, the period starts at the end of healing. The values are NaN if either period is shorter than
// a recovery window, or nothing was served in the baseline.
type Lasting struct {
	From  number.MS `json:"from_ms"` // since the base instant
	To    number.MS `json:"to_ms"`
	Share float64   `json:"share"` // goodput relative to the baseline; 1 is unchanged
	// Noise is how far Share may differ from 1 by chance. It is twice the standard error of the
	// difference between the two periods' means, using the effective number of independent bins. It is
	// at least 3/n, where n is the number of operations in the smaller period: the failure rate may be
	// that high even if all n were good (the rule of three; Hanley and Lippman-Hand, JAMA 1983).
	Noise   float64 `json:"noise"`
	Damaged bool    `json:"damaged"` // Share is below 1 by more than Noise
}

var noLasting = Lasting{From: number.NaN(), To: number.NaN(), Share: math.NaN(), Noise: math.NaN()}

// lasting compares the time after e's recovery with the baseline.
func (t *trial) lasting(f record.Span, base baseline, e *Episode) Lasting {
	from := f.End
	if !e.Censored {
		from = max(from, f.Start+number.Duration(e.Back95), f.HealFrom+number.Duration(e.HealBack))
	}
	before := t.demandIn(t.settledAt, base, int((t.HealthyUntil()-t.settledAt)/base.bin))
	after := t.demandIn(from, base, int((f.Limit-from)/base.bin))
	if !(before.served > 0) || len(before.bins) < recoveryBins || len(after.bins) < recoveryBins {
		return noLasting
	}
	l := Lasting{From: number.Millis(from), To: number.Millis(from + time.Duration(len(after.bins))*base.bin), Share: after.share() / before.share()}
	spread := stats.Deviation(before.bins) / before.share() * math.Sqrt(1/independent(before.bins)+1/independent(after.bins))
	l.Noise = max(2*spread, 3/min(before.offered, after.offered))
	l.Damaged = 1-l.Share > l.Noise
	return l
}

// demand is the offered and the served load in some bins.
type demand struct {
	offered, served float64
	bins            []float64 // the served fraction of each nonempty bin
}

func (s demand) share() float64 { return s.served / s.offered }

// demandIn measures n bins. In an open loop, it counts operations by due time. In a closed loop, where a
// slow system gets fewer requests, it compares good completions with the baseline's rate.
func (t *trial) demandIn(from time.Duration, base baseline, n int) (s demand) {
	for i := range n {
		a := from + time.Duration(i)*base.bin
		b := a + base.bin
		asked, served := float64(t.Due.Count(a, b)), float64(t.Served.Count(a, b))
		if t.Facts.Arrivals == record.ClosedLoop {
			asked, served = base.rate*base.bin.Seconds(), float64(t.Good.Count(a, b))
		}
		if asked == 0 {
			continue
		}
		s.offered, s.served = s.offered+asked, s.served+served
		s.bins = append(s.bins, served/asked)
	}
	return s
}

// independent returns the effective number of independent bins. If the bins do not vary, all count.
func independent(bins []float64) float64 {
	if n := stats.EffectiveSize(bins); !math.IsNaN(n) {
		return n
	}
	return float64(len(bins))
}
