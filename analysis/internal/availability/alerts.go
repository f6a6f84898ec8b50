package availability

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
)

// Burn-rate alerts follow the Site Reliability Workbook (Beyer et al., 2018), chapter 5, section 6:
// "Multiwindow, Multi-Burn-Rate Alerts". An SLO of 99% leaves an error budget of 1%, and an error rate
// of 1% burns it at rate 1. An alert fires while the burn rate reaches a threshold over both a long
// window and a short window of one twelfth its length.
//
// The book's windows are for a budget of 30 days. Here they are all scaled by one factor, so that the
// longest is as long as the trial. The thresholds are unchanged.

// burnRule is one of the rules that the book recommends (table 5-8).
type burnRule struct {
	severity    string
	rate        float64
	long, short time.Duration
}

// rounding absorbs floating-point error, such as the difference between 1-0.99 and 0.01.
const rounding = 1e-9

const day = 24 * time.Hour

var burnRules = []burnRule{
	{"page", 14.4, time.Hour, 5 * time.Minute},   // fires when 2% of the error budget is spent
	{"page", 6, 6 * time.Hour, 30 * time.Minute}, // fires when 5% of the error budget is spent
	{"ticket", 1, 3 * day, 6 * time.Hour},        // fires when 10% of the error budget is spent
}

// alertTargets are the SLOs that are evaluated in addition to the scenario's own.
var alertTargets = []float64{0.99, 0.999}

// An Alert is one burn-rate rule, evaluated against one SLO.
type Alert struct {
	Target   float64   `json:"target"` // the SLO, as the fraction of scheduled operations that must be good
	Severity string    `json:"severity"`
	Rate     float64   `json:"burn_rate"`
	Long     number.MS `json:"long_ms"`  // the long window, scaled to the trial
	Short    number.MS `json:"short_ms"` // the short window
	// Never is set if the alert cannot fire, because the target is so low that even an error rate of
	// 100% does not reach the burn rate.
	Never bool     `json:"never,omitempty"`
	Fired []Firing `json:"fired,omitempty"` // in chronological order
}

// A Firing is one period in which an alert fired.
type Firing struct {
	From  number.MS `json:"from_ms"`         // since the base instant
	To    number.MS `json:"to_ms"`           // when the alert stopped, or the end of the measured period
	Fault int       `json:"fault,omitempty"` // the latest fault before it, numbered from 1; 0 if none
	After number.MS `json:"after_ms"`        // from that fault's injection to From; NaN if none
}

// alerts evaluates every rule for every target at each edge of the grid. The part of a window before the
// base instant counts as good operations at the same rate, so that no alert fires merely because the
// trial has just started.
func (t *trial) alerts(ops sums) []Alert {
	targets := append([]float64{t.Facts.SLOTarget}, alertTargets...)
	targets = slices.DeleteFunc(targets, func(x float64) bool { return x <= 0 || x >= 1 })
	slices.Sort(targets)
	var out []Alert
	for _, target := range slices.Compact(targets) {
		for _, r := range burnRules {
			long, short := ops.scaled(r.long), ops.scaled(r.short)
			a := Alert{
				Target: target, Severity: r.severity, Rate: r.rate,
				Long: number.Millis(time.Duration(long) * ops.Bin), Short: number.Millis(time.Duration(short) * ops.Bin),
				Never: r.rate*(1-target) > 1+rounding,
			}
			if !a.Never {
				a.Fired = t.fired(ops, r.rate*(1-target)-rounding, long, short)
			}
			out = append(out, a)
		}
	}
	return out
}

// scaled converts one of the book's windows to a number of bins, at least one.
func (s sums) scaled(window time.Duration) int {
	longest := burnRules[len(burnRules)-1].long
	share := float64(window) / float64(longest)
	return max(1, int(share*float64(s.Count())+0.5))
}

// fired returns the periods in which the error rate reached bound in both windows.
func (t *trial) fired(ops sums, bound float64, long, short int) []Firing {
	var out []Firing
	firing := false
	for i := 1; i <= ops.Count(); i++ {
		at := number.Millis(min(time.Duration(i)*ops.Bin, ops.End))
		if ops.errors(i, long) < bound || ops.errors(i, short) < bound {
			firing = false
			continue
		}
		if !firing {
			fault, after := t.faultBefore(at)
			out = append(out, Firing{From: at, Fault: fault, After: after})
		}
		firing = true
		out[len(out)-1].To = at
	}
	return out
}

// errors returns the error rate in the n bins before edge i, or 0 if nothing was due.
func (s sums) errors(i, n int) float64 {
	from := max(0, i-n)
	total := s.total[i] - s.total[from]
	if total == 0 {
		return 0
	}
	bad := total - (s.good[i] - s.good[from])
	return float64(bad) / float64(total) * float64(i-from) / float64(n)
}

// faultBefore returns the latest fault whose injection had started, and the time since then. A fault can
// also fail operations that were due up to one deadline before it.
func (t *trial) faultBefore(at number.MS) (fault int, after number.MS) {
	after = number.NaN()
	for _, f := range t.Spans { // sorted by start
		if number.Millis(f.Start-t.Facts.Deadline) <= at {
			fault, after = f.Index+1, max(0, at-number.Millis(f.Start))
		}
	}
	return fault, after
}

// year is the period of the downtime projection.
const year = 365 * day

// equivalentDowntime converts a success ratio over a period to the equivalent time of full outage.
func equivalentDowntime(ratio float64, period time.Duration) number.MS {
	return number.MS((1 - ratio) * float64(number.Millis(period)))
}
