package rounds

import (
	"slices"
	"strconv"
	"strings"

	"nines/analysis"
	"nines/results"
)

// The variables that mark the trials of the rounds within a saturation search. Their value is the number of sessions.
const (
	Variable         = "round-sessions"
	BaselineVariable = "baseline-sessions"
)

// SessionsVariable marks the closed-loop trials before the rounds, which find the peak of each system.
const SessionsVariable = "sessions"

// PeakVariable marks the pairs of trials after the rounds that measure a peak again: one with the peak's number of
// sessions, and one with that of the rounds.
const PeakVariable = "peak-sessions"

// BaselineSystem has the load, the disk and the state machine of every in-process system, and no replication.
const BaselineSystem = "single"

// PointOf splits the label of a search's trial into its system and the point that it measured.
func PointOf(s *analysis.Summary) (system string, v results.Variable, ok bool) {
	if len(s.Facts.Variant) != 1 {
		return "", v, false
	}
	v = s.Facts.Variant[0]
	system, ok = strings.CutSuffix(s.Facts.System, ","+v.Name+"="+v.Value)
	return system, v, ok
}

// OfSearch compares the systems of saturation searches, in the order of their first trials. It returns nil if
// there were no rounds.
func OfSearch(trials []analysis.Summary) *Comparison {
	var all []Series
	baseline := Series{Name: BaselineSystem}
	sessions := 0
	var sweeps []sweep // one for each of all
	for i := range trials {
		t := &trials[i]
		name, v, ok := PointOf(t)
		if !ok {
			continue
		}
		if v.Name == BaselineVariable {
			baseline.Trials = append(baseline.Trials, t)
			continue
		}
		at := slices.IndexFunc(all, func(s Series) bool { return s.Name == name })
		if at < 0 {
			at = len(all)
			all = append(all, Series{Name: name})
			sweeps = append(sweeps, sweep{repeats: map[int][]*analysis.Summary{}})
		}
		s := &all[at]
		s.Violated = s.Violated || t.Verdict == analysis.VerdictIllegal
		switch w, n := &sweeps[at], sessionsOf(v); v.Name {
		case Variable:
			s.Trials = append(s.Trials, t)
			sessions = n
		case SessionsVariable:
			w.points = append(w.points, Point{n, t.Throughput})
		case PeakVariable:
			w.repeats[n] = append(w.repeats[n], t)
		}
	}
	if sessions == 0 {
		return nil
	}
	speed := earlierSpeed(all, sweeps, sessions)
	for i, s := range all {
		all[i].PeakRatios = sweeps[i].peakRatios(sessions, speed*s.medians().Throughput)
	}
	c := Compare(all)
	c.Sessions = sessions
	if len(baseline.Trials) > 0 {
		c.Baseline = new(baseline.medians())
		c.Baseline.Result = Baseline
	}
	return c
}

func sessionsOf(v results.Variable) int {
	n, _ := strconv.Atoi(v.Value) // the search wrote it
	return n
}

// Order returns the systems in the order in which they run in a round, which counts from 1. An even round mirrors
// the one before it, so the two cancel a steady drift. Each such pair begins with the next system.
func Order[T any](systems []T, round int) []T {
	first := (round - 1) / 2 % max(1, len(systems))
	order := slices.Concat(systems[first:], systems[:first])
	if round%2 == 0 {
		slices.Reverse(order)
	}
	return order
}
