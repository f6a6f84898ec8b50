package prober

import (
	"slices"
	"time"

	"nines/bench"
	"nines/results/measure/outage"
)

// statuses finds the outages of single nodes in their status requests, for a cluster whose probes are routed.
type statuses struct {
	enabled bool
	silent  []*silentNode // in the order in which they were detected
}

// A silentNode is a period in which a node did not respond to status requests.
type silentNode struct {
	node          string
	outage.Outage               // it is censored until the node responds again
	within        time.Duration // the error bound
	cause         string
	announced     bool
}

// record takes an event of a node.
func (s *statuses) record(at time.Duration, e bench.Event) {
	i := slices.IndexFunc(s.silent, func(d *silentNode) bool { return d.node == e.Node && d.Censored })
	switch {
	case !s.enabled:
	case e.Kind == bench.EventFailed && i < 0:
		period := outage.Outage{From: max(0, at-e.Within), To: at, Censored: true}
		s.silent = append(s.silent, &silentNode{node: e.Node, Outage: period, within: e.Within, cause: e.Detail})
	case e.Kind == bench.EventRestarted && i >= 0:
		s.silent[i].To = at
		s.silent[i].Censored = false
	}
}

// takeSilences returns the outages of nodes that have ended and begun since the last call. A silence counts only once
// it has lasted for t.delay after it was detected, because the poll in flight also fails if the prober is paused.
func (t *tracker) takeSilences(final bool) (ended, begun []Outage) {
	now := min(t.now(), t.lastHeartbeat)
	if final {
		now = t.length
	}
	t.statuses.silent = slices.DeleteFunc(t.statuses.silent, func(d *silentNode) bool {
		period := d.Outage
		if d.Censored {
			period.To = now
		}
		gap := outage.Gap{Outage: period, Lower: max(0, period.Length()-d.within), Upper: period.Length() + d.within}
		o := Outage{Gap: gap, Resolution: d.within, What: d.node, Node: d.node, Ongoing: d.Censored, Cause: d.cause, polled: true}
		o.Censored = o.Censored || o.From == 0
		over := final || !d.Censored
		switch {
		case over && d.announced:
			ended = append(ended, o)
		case !over && !d.announced && now-d.To >= t.delay:
			d.announced = true
			begun = append(begun, o)
		}
		return over
	})
	return ended, begun
}
