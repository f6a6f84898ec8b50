package tolerance

import (
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/quorum"
	"nines/results/measure/shard"
)

// servedFraction is the fraction of probes that must be good for a shard to count as served. It counts
// as unserved only if none is good.
const servedFraction = 0.95

// A tally counts probes by node, kind and shard.
type tally map[probeGroup]*share

type probeGroup struct {
	node int
	kind bench.Kind
	part int
}

type share struct{ due, good int }

func (t *trial) tally(from, to time.Duration) tally {
	got := make(tally)
	for s := range t.Each {
		if !t.IsProbe(s) || s.Due < from || s.Due >= to {
			continue
		}
		a := probeGroup{node: int(s.Node), kind: s.Kind}
		a.part, _ = t.ShardOf(s)
		if got[a] == nil {
			got[a] = new(share)
		}
		got[a].due++
		if s.Good(t.Facts.Deadline) {
			got[a].good++
		}
	}
	return got
}

// service summarizes the probes of all nodes on one side.
func (t *trial) service(got tally, side *Side, kind bench.Kind) Service {
	s := Service{Keys: max(1, len(shard.Of(&t.Facts))), Agrees: true}
	for part := range s.Keys {
		served, refused := true, true
		for _, name := range side.Nodes {
			x := got[probeGroup{slices.Index(t.Facts.Nodes, name), kind, part}]
			if x == nil {
				x = new(share)
			}
			s.Due += x.due
			s.Good += x.good
			served = served && x.due > 0 && float64(x.good) >= servedFraction*float64(x.due)
			refused = refused && x.good == 0
		}
		expected := t.expected(side, kind, part)
		if expected {
			s.Theory++
		}
		switch {
		case served:
			s.Served++
		case !refused:
			s.Partly++
		}
		if served != expected || !served && !refused {
			s.Agrees = false
		}
	}
	return s
}

// expected reports whether the protocol guarantees service to the clients of a side.
func (t *trial) expected(side *Side, kind bench.Kind, part int) bool {
	theory := t.Facts.Tolerance
	if side.Dead || theory == nil {
		return false
	}
	group := t.Facts.Nodes
	if shards := shard.Of(&t.Facts); len(shards) > 0 {
		group = shards[part].Nodes
	}
	rule := record.QuorumOf(&t.Facts)
	if kind == bench.Read && theory.Reads < theory.Serve {
		rule = quorum.Of(quorum.Size(theory.Reads))
	}
	return rule.Serves(group, side.Nodes, side.Leads)
}
