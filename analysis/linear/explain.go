package linear

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/bench"
)

// An explainer describes operations and tracks which ones it has mentioned, so that the explanation and
// the witness agree. It gives each operation's details only once.
type explainer struct {
	*history
	described map[int32]bool
}

func (h *history) explainer() *explainer { return &explainer{h, map[int32]bool{}} }

// witness returns the indices of the mentioned operations, the writes of the values that they found, and
// the evidence that any unanswered ones among them took effect. It appends that evidence to why.
func (t *explainer) witness(why string) (string, []int) {
	for _, op := range t.ops() {
		if s := &t.samples[op]; t.described[op] && s.Outcome == bench.OK && s.Kind != bench.Write {
			if c := t.ids.find(pair{s.Key, s.Result}); c != none {
				t.segment(c, c)
			}
		}
	}
	found := map[int32]bool{}
	queue := t.ops()
	for _, op := range queue {
		found[t.clusterFound(op)] = true
	}
	for ; len(queue) > 0; queue = queue[1:] {
		s := &t.samples[queue[0]]
		c := t.ids.find(pair{s.Key, s.Arg})
		if s.Outcome != bench.Unknown || c == none || found[c] {
			continue
		}
		op := t.evidence(c)
		if op == none {
			continue
		}
		why += fmt.Sprintf("; %s shows that value %s was written", t.describe(op), t.names.Value(s.Arg))
		found[c], found[t.clusterFound(op)] = true, true
		queue = append(queue, op)
	}
	ops := t.ops()
	bad := make([]int, len(ops))
	for i, op := range ops {
		bad[i] = int(op)
	}
	return why, bad
}

// evidence returns an operation that found the value of a cluster, or none.
func (t *explainer) evidence(c int32) int32 {
	cl := &t.clusters[c]
	if cl.first.op == none && cl.next != none {
		return t.clusters[cl.next].writer
	}
	return cl.first.op
}

// clusterFound returns the cluster of the value that an operation found.
func (t *explainer) clusterFound(op int32) int32 {
	s := &t.samples[op]
	switch {
	case s.Kind == bench.Write || !isRelevant(s):
		return none
	case s.Outcome == bench.Unknown:
		return t.ids.find(pair{s.Key, s.Expect})
	default:
		return t.ids.find(pair{s.Key, s.Result})
	}
}

// ops returns the operations of the witness in ascending order.
func (t *explainer) ops() []int32 {
	return slices.Sorted(maps.Keys(t.described))
}

// segment adds to the witness the writes of the clusters between two points of a swap chain.
func (t *explainer) segment(from, to int32) {
	for c := from; ; c = t.clusters[c].next {
		if w := t.clusters[c].writer; w != none && !t.described[w] {
			t.described[w] = false
		}
		if c == to {
			return
		}
	}
}

// head returns whichever of the clusters of a block's two endpoints is earlier in the chain.
func (t *explainer) head(b *block) int32 {
	for c := b.first.cluster; c != none; c = t.clusters[c].next {
		if c == b.last.cluster {
			return b.first.cluster
		}
	}
	return b.last.cluster
}

// tail returns whichever of the clusters of a block's two endpoints is later in the chain.
func (t *explainer) tail(b *block) int32 {
	if t.head(b) == b.first.cluster {
		return b.last.cluster
	}
	return b.first.cluster
}

// describe describes an operation. On first mention it adds the session, node and times.
func (t *explainer) describe(op int32) string {
	s := &t.samples[op]
	if t.whole != nil {
		s = &t.whole[op]
	}
	var b strings.Builder
	if s.Class == bench.Final || s.Class == bench.Preload || s.Class == bench.Probe {
		b.WriteString(s.Class.String() + " ")
	}
	switch s.Outcome {
	case bench.Unknown:
		b.WriteString("unanswered ")
	case bench.Rejected, bench.Dropped:
		b.WriteString(s.Outcome.String() + " ")
	}
	switch {
	case s.Kind == bench.Read:
		b.WriteString("read of " + t.names.Value(s.Result))
	case s.Kind == bench.Write:
		b.WriteString("write of " + t.names.Value(s.Arg))
	case bench.IsMismatch(s):
		fmt.Fprintf(&b, "swap of %s for %s that found another value", t.names.Value(s.Expect), t.names.Value(s.Arg))
	case s.Outcome == bench.OK && s.Result != s.Expect:
		fmt.Fprintf(&b, "swap of %s that found %s", t.names.Value(s.Expect), t.names.Value(s.Result))
	default:
		fmt.Fprintf(&b, "swap of %s for %s", t.names.Value(s.Expect), t.names.Value(s.Arg))
	}
	if t.described[op] {
		return "that " + b.String()
	}
	t.described[op] = true
	node := s.Node
	if t.names != nil {
		node = t.names.Wire.NodeOf(s)
	}
	fmt.Fprintf(&b, " (%s, %s)", t.names.Who(s.Session, bench.NodeName(t.nodes, node)), Span(s, t.names))
	return b.String()
}

// Span formats the period in which an operation was in flight.
func Span(s *bench.Sample, names *bench.Names) string {
	switch {
	case s.Sent == bench.Never:
		return "never sent"
	case s.Outcome == bench.Unknown:
		return "from " + names.At(s.Sent)
	default:
		return names.Span(s.Sent, s.Done)
	}
}
