// Package tolerance determines, for each fault, which clients are still served after the failover.
//
// Each node's probes go only to that node, so they stand for the clients on its side. A fault is evaluated by the
// probes that were due in its last third, minus the deadline, and only if the cluster was healthy before it.
package tolerance

import (
	"fmt"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultexpr"
	"nines/results/measure/nodestate"
)

// A Survival describes the service that remained under one fault.
type Survival struct {
	Fault    string    `json:"fault"`            // empty for the period before the first fault
	Down     []string  `json:"down,omitempty"`   // the nodes that the fault stopped or paused
	Split    bool      `json:"split,omitempty"`  // the fault partitioned the network
	Leader   string    `json:"leader,omitempty"` // the leader at injection; empty if there is none
	From     number.MS `json:"from_ms"`          // start of the evaluated period
	To       number.MS `json:"to_ms"`
	Sides    []Side    `json:"sides"`              // the live sides in the fault's order, then the dead nodes
	Unjudged string    `json:"unjudged,omitempty"` // why the fault could not be evaluated
}

// A Side is a group of connected nodes, or the dead nodes, with the service that their clients got. A paused node
// counts as dead.
type Side struct {
	Nodes  []string `json:"nodes"`
	Dead   bool     `json:"dead,omitempty"`
	Leads  bool     `json:"leads,omitempty"` // the previous leader is alive and on this side
	Reads  Service  `json:"reads"`
	Writes Service  `json:"writes"`
}

// A Service is the availability of one kind of operation for the clients on one side. It counts shards.
// A replicated system has one.
type Service struct {
	Due    int `json:"due"`
	Good   int `json:"good"`
	Keys   int `json:"keys"`   // number of shards
	Served int `json:"served"` // shards served by every node of the side
	Partly int `json:"partly"` // shards served only by some nodes, or intermittently
	// Theory is the number of shards that the protocol guarantees. Agrees reports whether exactly those
	// were served.
	Theory int  `json:"theory"`
	Agrees bool `json:"agrees"`
}

// evaluatedPart selects the end of a fault that is evaluated: the last 1/evaluatedPart of its duration.
const evaluatedPart = 3

type trial struct{ *record.Trial }

// Of returns one entry for the period before the first fault, and one for each injected fault. It
// returns nil unless the trial explores fault tolerance, and its probes stay with their nodes.
func Of(recorded *record.Trial) []Survival {
	t := &trial{recorded}
	if t.Facts.Tolerance == nil || len(t.Spans) == 0 || t.Facts.Probe <= 0 || t.ClientFailed() || t.Facts.Routed {
		return nil
	}
	first := t.Spans[0]
	none := Survival{Leader: t.leaderAt(first.Start), Sides: []Side{{Nodes: t.Facts.Nodes, Leads: t.leaderAt(first.Start) != ""}}}
	out := []Survival{t.evaluateSides(none, max(0, first.Start-evaluationWindow(first)), first.Start)}
	for i, f := range t.Spans {
		v := t.survival(i, f)
		if t.InterruptedDuring(f) {
			v.Unjudged = "the trial was interrupted before the fault was over"
			v.From = number.NaN()
			v.To = number.NaN()
		}
		out = append(out, v)
	}
	return out
}

// evaluationWindow returns the length of the evaluated period at the end of a fault.
func evaluationWindow(f record.Span) time.Duration { return (f.HealFrom - f.Injected) / evaluatedPart }

func (t *trial) survival(i int, f record.Span) Survival {
	v := t.topology(f)
	before := time.Duration(0)
	for j, other := range t.Spans {
		switch {
		case j == i:
		case other.Start < f.HealFrom && other.End > f.Start:
			v.Unjudged = "another fault was active: " + faultexpr.ShortName(other.Fault)
		case other.End <= f.Start:
			before = max(before, other.End)
		}
	}
	switch {
	case f.Error != "":
		v.Unjudged = f.Error
	case v.Unjudged == "" && f.Evidence == "":
		v.Unjudged = "the injection had no observable effect"
	case v.Unjudged == "":
		v.Unjudged = t.unhealthyBefore(max(before, f.Start-evaluationWindow(f)), f.Start)
	}
	if v.Unjudged != "" {
		v.From, v.To = number.NaN(), number.NaN()
		return v
	}
	return t.evaluateSides(v, f.HealFrom-evaluationWindow(f), f.HealFrom)
}

// topology returns the nodes that a fault took away and the sides that it left, or why those cannot be evaluated.
// Only sides between which no message passes have a guarantee of their own.
func (t *trial) topology(f record.Span) Survival {
	state := nodestate.During(t.Facts.Nodes, &f.Interval)
	groups, named := state.Islands(), slices.Concat(f.Sides...)
	v := Survival{
		Fault:  f.Fault,
		Down:   slices.Sorted(slices.Values(state.Absent())),
		Split:  len(groups) > 1 || len(named) > 0,
		Leader: t.leaderAt(f.Start),
	}
	switch {
	case len(named) > 0 && len(named) != len(t.Facts.Nodes):
		v.Unjudged = "a node outside the partition's groups still reaches every node, so the sides are not separate"
		groups = f.Sides
	case !v.Split && len(v.Down) == 0:
		v.Unjudged = "the fault neither killed nodes nor partitioned the network"
	}
	for _, g := range inOrderOf(slices.Concat(named, t.Facts.Nodes), groups) {
		s := Side{Nodes: slices.DeleteFunc(g, func(n string) bool { return slices.Contains(v.Down, n) })}
		s.Leads = slices.Contains(s.Nodes, v.Leader)
		if len(s.Nodes) > 0 {
			v.Sides = append(v.Sides, s)
		}
	}
	if len(v.Down) > 0 {
		v.Sides = append(v.Sides, Side{Nodes: v.Down, Dead: true})
	}
	return v
}

// inOrderOf returns a copy of some groups in which they, and the nodes of each, are in the order of a list.
func inOrderOf(list []string, groups [][]string) (sorted [][]string) {
	byPlace := func(a, b string) int { return slices.Index(list, a) - slices.Index(list, b) }
	for _, g := range groups {
		sorted = append(sorted, slices.SortedFunc(slices.Values(g), byPlace))
	}
	slices.SortFunc(sorted, func(a, b []string) int { return slices.CompareFunc(a, b, byPlace) })
	return sorted
}

// leaderAt returns the leader at a time, or "" if the system has no single leader.
func (t *trial) leaderAt(at time.Duration) string {
	if !t.Facts.Guarantees.Led() {
		return ""
	}
	return t.Leaders[0].LeaderBefore(at + 1).Node
}

// evaluateSides fills in each side's service from the probes that were due in [from, to-deadline), all
// of which had reached their deadline by to.
func (t *trial) evaluateSides(v Survival, from, to time.Duration) Survival {
	to -= t.Facts.Deadline
	v.From, v.To = number.Millis(from), number.Millis(to)
	got := t.tally(from, to)
	for i := range v.Sides {
		s := &v.Sides[i]
		s.Reads, s.Writes = t.service(got, s, bench.Read), t.service(got, s, bench.Write)
		if s.Reads.Due == 0 || s.Writes.Due == 0 {
			v.Unjudged = fmt.Sprintf("no probe was scheduled for %v in %v", s.Nodes, to-from)
		}
	}
	return v
}

// unhealthyBefore describes a node that was not fully available before a fault, or returns "".
func (t *trial) unhealthyBefore(from, to time.Duration) string {
	got := t.tally(from, to-t.Facts.Deadline)
	for _, n := range t.Facts.Nodes {
		one := Side{Nodes: []string{n}}
		for _, kind := range []bench.Kind{bench.Read, bench.Write} {
			if s := t.service(got, &one, kind); s.Served < s.Keys {
				return fmt.Sprintf("before the fault, only %d of %d %ss at %s succeeded within the deadline", s.Good, s.Due, kind, n)
			}
		}
	}
	return ""
}
