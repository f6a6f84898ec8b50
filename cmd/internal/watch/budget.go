package watch

import "time"

// A budget divides --rate between the probes and the other requests of a watch. Its intervals are the least
// time between two requests of one kind to the same node. They are 0 if there is no limit.
type budget struct {
	probes                     float64 // per second, summed over all nodes
	connections, status, quota time.Duration
}

// A need describes one kind of request that a watch sends besides its probes. The zero value means none.
type need struct {
	perProbe float64 // how many are sent for each probe
	cost     float64 // how many requests the target receives for one
}

// A demand is what a watch sends besides its probes.
type demand struct{ connections, status, quota need }

func urlDemand() demand { return demand{connections: need{1. / 4, 1}} }

// serverDemand counts a probe over a new connection as a login, a check of the role and a read.
func serverDemand(connections, quota bool) demand {
	d := demand{status: need{1. / 8, 1}}
	if connections {
		d.connections = need{1. / 8, 3}
	}
	if quota {
		d.quota = need{1. / 16, 1}
	}
	return d
}

// divide returns the budget for a rate.
func divide(rate float64, nodes int, d demand) budget {
	const enough = 10 // per second and node
	b := budget{probes: rate}
	total := 1.0
	for _, n := range []need{d.connections, d.status, d.quota} {
		total += n.perProbe * n.cost
	}
	take := func(n need) time.Duration {
		if n.perProbe == 0 {
			return 0
		}
		perSecond := min(rate/total*n.perProbe, enough*float64(nodes))
		b.probes -= perSecond * n.cost
		return time.Duration(float64(nodes) / perSecond * float64(time.Second))
	}
	b.connections = take(d.connections)
	b.status = take(d.status)
	b.quota = take(d.quota)
	return b
}

// limit fits everything that the watch sends into --rate, if that was given.
func (on *target) limit(rate float64, d demand) {
	if rate > 0 {
		on.budget = divide(rate, len(on.facts.Nodes), d)
		on.rate = on.budget.probes
	}
}
