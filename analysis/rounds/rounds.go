// Package rounds compares the throughput of systems that were measured in interleaved rounds. A round has one
// closed-loop trial of each system. Only trials of the same round are divided by each other, so a machine whose
// speed drifts changes no ratio, and a noisy one widens the confidence intervals.
//
// A round measures for a third of --duration, but at least 1 s, and has all consistency checks. In-process systems get
// half of the warm-up. The rounds end once there are twelve and every interval is within ±5%, or when their share of
// --time-limit is used. A closed loop cannot keep to --max-rate, so an existing cluster whose peak is above it gets no
// rounds. A run is compared in the same way if it is a closed loop in real time, without faults and with four or more
// repeats.
//
// In simulations of 2 to 12 equal systems, with 4 to 12 rounds and up to 20% noise, under 5% of the comparisons rank
// any pair.
//
// If a system had its peak with another number of sessions, it counts as slower only if it would also lose at that
// peak. The peak is first corrected for the change in the machine's speed, which the systems' earlier trials with the
// sessions of the rounds show. If it still makes a tie, the system gets two more pairs of trials after the rounds, with
// the sessions of its peak and of the rounds. The median of the three ratios decides.
//
// This package is an implementation detail of nines.
package rounds

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/stats"
)

// A Comparison is the result of the rounds of systems that got the same load.
type Comparison struct {
	Rounds    int      `json:"rounds"`
	Sessions  int      `json:"sessions,omitempty"`
	CPUs      int      `json:"cpus,omitempty"`
	Taken     float64  `json:"cpus_of_others,omitempty"`
	Reference string   `json:"reference,omitempty"` // the first system that has a throughput
	Systems   []System `json:"systems"`
	Baseline  *System  `json:"baseline,omitempty"` // measured only for its cost
}

// A System is one row of a comparison. A number that is 0 was not measured.
type System struct {
	Name       string   `json:"system"`
	Rounds     int      `json:"rounds"` // those in which it has a throughput
	Throughput float64  `json:"throughput_ops_s,omitempty"`
	Ratio      Ratio    `json:"ratio,omitzero"`
	Result     Result   `json:"result"`
	SlowerThan []string `json:"slower_than,omitempty"`
	TiesWith   []string `json:"ties_with,omitempty"`
	TiesAtPeak []string `json:"ties_at_peak,omitempty"` // those of TiesWith that beat it in the rounds, but not its peak
	PeakRatio  float64  `json:"peak_ratio,omitempty"`
	PeakTrials int      `json:"peak_trials,omitempty"`
	Unplaced   bool     `json:"leader_unplaced,omitempty"`
	Cost
}

// Result is how a system's throughput compares with that of another.
type Result string

// The possible values of [Result].
const (
	Reference Result = "reference"
	Faster    Result = "faster"
	Slower    Result = "slower"
	Tie       Result = "tie"
	Unknown   Result = "unknown"   // the two have too few rounds in common
	Violation Result = "violation" // a consistency violation makes the speed irrelevant
	Baseline  Result = "baseline"
)

// A Series is the trials of one system. The repeat number of a trial is its round.
type Series struct {
	Name     string
	Trials   []*analysis.Summary
	Violated bool // in any trial, also outside the rounds
	// PeakRatios are measurements of the factor by which its peak exceeds its throughput in the rounds. There are none
	// if it has its peak with their number of sessions.
	PeakRatios []float64
}

// Compare compares every two systems, and gives the ratio of each to the first.
func Compare(all []Series) *Comparison {
	c := new(Comparison)
	var ranked []Series
	var trials []*analysis.Summary
	for _, s := range all {
		trials = append(trials, s.Trials...)
		for _, t := range s.Trials {
			c.Rounds = max(c.Rounds, t.Facts.Repeat)
			if u := t.Facts.Usage; u != nil {
				c.CPUs = u.Cores
			}
		}
		if len(s.usable()) > 0 {
			ranked = append(ranked, s)
		}
	}
	c.Taken = median(trials, takenCPUs)
	if len(ranked) > 0 {
		c.Reference = ranked[0].Name
	}
	level := levelAmong(ranked)
	for _, s := range all {
		c.Systems = append(c.Systems, s.against(ranked, level))
	}
	return c
}

// against compares a system with the ranked ones, of which the first is the reference.
func (s Series) against(ranked []Series, level float64) System {
	y := s.medians()
	for i, other := range ranked {
		logs := logRatios(s.usable(), other.usable())
		result := resultOf(logs, level)
		switch {
		case result == Slower && !s.losesAtPeak(other, level):
			result = Tie
			y.TiesAtPeak = append(y.TiesAtPeak, other.Name)
		case result == Faster && !other.losesAtPeak(s, level):
			result = Tie
		}
		switch {
		case other.Name == s.Name:
			result = Reference
		case result == Slower:
			y.SlowerThan = append(y.SlowerThan, other.Name)
		case result == Tie:
			y.TiesWith = append(y.TiesWith, other.Name)
		}
		if i == 0 {
			y.Result = result
			y.Ratio = ratioOf(logs)
		}
	}
	switch {
	case s.Violated:
		y.Result = Violation
	case y.Result == Reference:
		y.Ratio = Ratio{Value: 1}
	}
	return y
}

func (s Series) medians() System {
	trials := s.usable()
	return System{
		Name:       s.Name,
		Rounds:     len(trials),
		Throughput: median(trials, func(t *analysis.Summary) float64 { return t.Throughput }),
		Result:     Unknown,
		PeakRatio:  s.peakRatio(),
		PeakTrials: len(s.PeakRatios),
		Unplaced:   slices.ContainsFunc(trials, unplaced),
		Cost:       costOf(trials),
	}
}

// usable returns the trials that have a throughput. Those that a busy machine made invalid count too, because
// its noise shows as the spread between the rounds.
func (s Series) usable() []*analysis.Summary {
	incomplete := func(g analysis.Gate) bool { return !g.Pass && g.Name == analysis.GateAccounting }
	return slices.DeleteFunc(slices.Clone(s.Trials), func(t *analysis.Summary) bool {
		return s.Violated || t.Facts.Failure != "" || !(t.Throughput > 0) || slices.ContainsFunc(t.Gates, incomplete)
	})
}

// median returns 0 if no trial has a value.
func median(trials []*analysis.Summary, of func(*analysis.Summary) float64) float64 {
	var values []float64
	for _, t := range trials {
		if x := of(t); x >= 0 && !math.IsInf(x, 1) {
			values = append(values, x)
		}
	}
	if len(values) == 0 {
		return 0
	}
	return stats.Median(values)
}
