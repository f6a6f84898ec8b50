package trial

import (
	"context"
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// positionInterval is the time between two readings of the nodes' log positions.
const positionInterval = 100 * time.Millisecond

// recordPositions reads the log positions of the nodes from the base instant until end is called. It records nothing
// in a trial without faults, if the nodes are not replicas of each other, or if none has a position.
func (t *trial) recordPositions(ctx context.Context) (end func()) {
	f := &t.result.Facts
	in, inspectable := t.cluster.(bench.Inspector)
	_, opaque := t.cluster.(opaqueCluster)
	ownCluster := results.KindOf(f).StartedCluster() // the endpoints of any other need not be its replicas
	hasPositions := inspectable && !opaque && ownCluster && shard.Replicates(f) && len(f.Nodes) > 1
	if !hasPositions || len(t.Faults) == 0 {
		return func() {}
	}
	if c, ok := t.cluster.(transferLogger); ok {
		f.LogsTransfers = c.LogsTransfers()
	}
	r := positionReader{status: in, nodes: f.Nodes, sets: shard.ReplicaSets(f), base: t.base}
	r.polled, _ = t.cluster.(polledCluster)
	var all []results.Positions
	var reading sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	reading.Go(func() {
		for next := time.Duration(0); t.sleepUntil(ctx, next); {
			p := r.read()
			all = append(all, p)
			next = p.At.Truncate(positionInterval) + positionInterval
		}
	})
	return func() {
		stop()
		reading.Wait()
		all = append(all, r.read())
		if slices.ContainsFunc(all, func(p results.Positions) bool { return slices.Max(p.Applied) > 0 }) {
			t.result.Positions = all
		}
	}
}

// A transferLogger is a cluster of servers that may be known to report their state transfers.
type transferLogger interface {
	LogsTransfers() bool
}

// A positionReader reads the log positions of all nodes.
type positionReader struct {
	status bench.Inspector
	polled polledCluster // nil if a status describes the present
	nodes  []string
	sets   [][]string
	base   time.Time
}

// statusByNode is a [bench.Inspector] whose answers do not change.
type statusByNode map[string]bench.Status

func (s statusByNode) Status(node string) bench.Status { return s[node] }

func (r *positionReader) read() results.Positions {
	p := results.Positions{Applied: make([]uint64, len(r.nodes))}
	committed := make([]uint64, len(r.nodes))
	digests := make([]uint64, len(r.nodes))
	statuses := make(statusByNode, len(r.nodes))
	var requested []time.Time
	for i, node := range r.nodes {
		if r.polled != nil { // first, so that a position is never older than its time
			requested = append(requested, r.polled.StatusTime(node))
		}
		s := r.status.Status(node)
		statuses[node] = s
		switch {
		case s.Up || r.polled != nil && s.Applied > 0: // a server has a position although its sidecar is down
			p.Applied[i] = s.Applied
			committed[i] = max(s.Committed, s.Applied)
			digests[i] = s.Digest
		case r.polled != nil:
			p.Silent = append(p.Silent, node)
		}
	}
	now := time.Now()
	p.At = now.Sub(r.base)
	if !slices.Equal(committed, p.Applied) {
		p.Committed = committed
	}
	if slices.Max(digests) > 0 {
		p.Digests = digests
	}
	for i, at := range requested {
		p.Age = append(p.Age, 0)
		if p.Applied[i] > 0 || !statuses[r.nodes[i]].Up {
			p.Age[i] = now.Sub(at).Round(time.Millisecond)
		}
	}
	for _, set := range r.sets {
		if leader := bench.Leads(statuses, set); leader >= 0 {
			p.Leaders = append(p.Leaders, set[leader])
		}
	}
	return p
}
