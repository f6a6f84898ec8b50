package results

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/internal/humanize"
)

// A ReplicaGroup is the replicas that report the same digest at the same index.
type ReplicaGroup struct {
	Nodes  []string
	Digest uint64
	// The first command that differs from those of the largest group has an index from First to Last.
	First, Last uint64
}

// A Divergence is a set of replicas that have applied equally much of their logs, but different commands.
//
// The exact log index from which they differ is known if the adapter uses replica.Node or calls Env.Trace, and at most
// 65,536 commands follow it. Otherwise it lies between two readings of the nodes' digests, which a trial with faults
// takes every 100 ms. It has only an upper bound if no reading showed equal digests since the nodes last restarted or
// installed a snapshot.
type Divergence struct {
	Index  uint64
	Groups []ReplicaGroup // at least two, the largest first
}

// FindDivergence returns the split among the statuses of one replica set, or nil.
func FindDivergence(statuses []Final) *Divergence {
	byIndex := make(map[uint64]*Divergence)
	var split *Divergence
	for _, s := range statuses {
		if !s.Up {
			continue
		}
		at := cmp.Or(byIndex[s.Applied], &Divergence{Index: s.Applied})
		byIndex[s.Applied] = at
		if at.add(s); len(at.Groups) > 1 {
			split = cmp.Or(split, at)
		}
	}
	if split != nil {
		slices.SortStableFunc(split.Groups, func(a, b ReplicaGroup) int { return len(b.Nodes) - len(a.Nodes) })
	}
	return split
}

func (s *Divergence) add(status Final) {
	i := slices.IndexFunc(s.Groups, func(g ReplicaGroup) bool { return g.Digest == status.Digest })
	if i >= 0 {
		s.Groups[i].Nodes = append(s.Groups[i].Nodes, status.Node)
		return
	}
	g := ReplicaGroup{Nodes: []string{status.Node}, Digest: status.Digest, Last: s.Index}
	if exact := status.FirstDifference; exact > 0 {
		g.First, g.Last = exact, exact
	}
	s.Groups = append(s.Groups, g)
}

// A tracer is a cluster that knows which commands led to a digest.
type tracer interface {
	// FirstDifference returns the lowest log index at which the commands that led to two digests differ, or 0 if it is unknown.
	FirstDifference(a, b uint64) uint64
}

// TraceDivergence sets FirstDifference in the statuses of one replica set, as far as the cluster knows it.
func TraceDivergence(cluster any, statuses []Final, replicas []string) {
	t, traces := cluster.(tracer)
	elsewhere := func(s Final) bool { return !slices.Contains(replicas, s.Node) }
	split := FindDivergence(slices.DeleteFunc(slices.Clone(statuses), elsewhere))
	if !traces || split == nil {
		return
	}
	for _, g := range split.Groups[1:] {
		first := t.FirstDifference(split.Groups[0].Digest, g.Digest)
		for i := range statuses {
			if slices.Contains(g.Nodes, statuses[i].Node) {
				statuses[i].FirstDifference = first
			}
		}
	}
}

// String names the replicas that differ from the largest group, and where they first do.
func (s *Divergence) String() string {
	largest := &s.Groups[0]
	var clauses []string
	for _, g := range s.Groups[1:] {
		verb := "differs"
		if len(g.Nodes) > 1 {
			verb = "differ"
		}
		clauses = append(clauses, fmt.Sprintf("%s %s from %s, first %s (at index %d the digests are %016x and %016x)",
			humanize.All(g.Nodes), verb, humanize.All(largest.Nodes), g.where(), s.Index, g.Digest, largest.Digest))
	}
	if len(largest.Nodes) == len(s.Groups[1].Nodes) {
		clauses = append(clauses, "no majority shows which is right")
	}
	return strings.Join(clauses, "; ")
}

func (g *ReplicaGroup) where() string {
	switch {
	case g.First == g.Last:
		return fmt.Sprintf("at index %d", g.Last)
	case g.First == 0:
		return fmt.Sprintf("at or before index %d", g.Last)
	}
	return fmt.Sprintf("at an index from %d to %d", g.First, g.Last)
}
