package plot

import (
	"math"
	"time"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// This file gives other programs the numbers behind the charts of sweeps.

// A TimeoutCurve holds the results of one system at several election timeouts.
type TimeoutCurve struct {
	System                // the system's name omits the timeouts
	Points []TimeoutPoint // by ascending timeout
}

// A TimeoutPoint holds the results at one election timeout. A shorter timeout replaces a failed leader
// sooner, but also replaces a healthy leader more often.
type TimeoutPoint struct {
	Election, Heartbeat time.Duration
	ElectionMax         time.Duration // upper end of the timeout's range; 0 if it has no range
	Out                 []float64     // downtime in ms after each fault that stopped a leader; ascending
	Censored            bool          // some of Out are lower bounds
	Needless            int           // leader changes that replaced a running leader, and that no fault asked for
	Hours               float64       // total measured time
}

// TimeoutCurves returns a curve for each system whose election timeout a matrix varies. It returns nil
// unless the run has several timeouts, stopped nodes, and had a leader crash or an unnecessary election.
func TimeoutCurves(all []analysis.Summary) (curves []TimeoutCurve) {
	for _, l := range timeoutLines(all) {
		c := TimeoutCurve{System: l.System}
		for _, p := range l.points {
			point := TimeoutPoint{
				Election: p.Election, Heartbeat: p.Heartbeat, ElectionMax: p.ElectionMax,
				Out: estimates(p.Downtime), Censored: p.Downtime.Max().Censored, Hours: p.Hours,
			}
			if p.Elections.Present() {
				point.Needless = int(math.Round(p.Elections.Estimate * p.Hours))
			}
			c.Points = append(c.Points, point)
		}
		curves = append(curves, c)
	}
	return curves
}

// Edge returns the index of the shortest timeout at and above which no healthy leader was replaced, or
// -1 if that happened even at the longest. A result of 0 is no evidence of stability, because the run may
// have had nothing that could cause an election.
func (c TimeoutCurve) Edge() int {
	at := -1
	for i := len(c.Points) - 1; i >= 0 && c.Points[i].Needless == 0; i-- {
		at = i
	}
	return at
}

// Hourly returns the number of unnecessary leader changes per hour.
func (p TimeoutPoint) Hourly() float64 { return float64(p.Needless) / p.Hours }

// A DoubtCurve holds the in-doubt times of one atomic commit system, across the matrix cells that differ
// only in the length of the fault.
type DoubtCurve struct {
	System // the system's name omits the fault length
	Points []DoubtPoint
}

// A DoubtPoint holds the episodes of one fault length. Each slice has one value per episode. An in-doubt
// transaction is orphaned if the fault hit its coordinator.
type DoubtPoint struct {
	Down    float64   // length of the fault, in ms
	Longest []float64 // longest time in doubt of an orphaned transaction, in ms; ascending
	Locks   []float64 // key-milliseconds locked by orphaned transactions
	Waited  []float64 // key-milliseconds locked by all other in-doubt transactions
	Txns    []float64 // number of in-doubt transactions that were not orphaned
}

// DoubtCurves returns a curve for each sharded system, with points sorted by fault length. It returns
// nil unless the run varies that length.
func DoubtCurves(all []analysis.Summary) (curves []DoubtCurve) {
	for _, l := range doubtLines(all, view.Of(all).DoubtSweeps()) {
		c := DoubtCurve{System: l.System}
		for _, p := range l.points {
			point := DoubtPoint{Down: float64(p.Length), Longest: estimates(p.Longest)}
			for _, e := range p.Episodes {
				point.Locks = append(point.Locks, float64(e.Orphaned.Locks))
				point.Waited = append(point.Waited, float64(e.InDoubt.Locks-e.Orphaned.Locks))
				point.Txns = append(point.Txns, float64(e.InDoubt.Txns-e.Orphaned.Txns))
			}
			c.Points = append(c.Points, point)
		}
		curves = append(curves, c)
	}
	return curves
}

func estimates(v view.Value) (all []float64) {
	for _, s := range v.Samples {
		all = append(all, s.Estimate)
	}
	return all
}
