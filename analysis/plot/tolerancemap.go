package plot

import (
	"nines/analysis"
	"nines/analysis/internal/view"
)

// A ToleranceMap shows the availability of one system at several cluster sizes, for each number of
// killed nodes and each two-way network partition.
type ToleranceMap struct {
	System // the system's name omits the cluster size
	Rows   []ToleranceRow
}

// A ToleranceRow holds the results for one number of Nodes. Killed has a [Pair] for each number of killed nodes, and
// Split one for each size of the leader's side, from 1. Theory and Formula say how many failures the protocol tolerates.
type ToleranceRow = view.ToleranceRow

// A Pair holds the two halves of a map cell, each a [Standing] or nil: leader alive and leader killed, or the leader's
// side and the other.
type Pair = view.Pair

// A Standing says which requests succeeded under a fault. Says is one of the codes below, or the percentage of keys
// served. Theory is the code that the protocol's guarantee predicts, and Agrees is set if the result matches it.
type Standing = view.Standing

// The codes in a [Standing].
const (
	BothServed   = view.BothServed // both reads and writes succeeded
	ReadsServed  = view.ReadsServed
	WritesServed = view.WritesServed
	NoneServed   = view.NoneServed
	MixedServed  = view.MixedServed // varied between nodes or over time, or reads and writes served different keys
	NotJudged    = view.NotJudged
)

// ToleranceMaps returns a map for each system that has fault tolerance results, in order of first
// appearance.
func ToleranceMaps(all []analysis.Summary) (maps []ToleranceMap) {
	for i, m := range view.Of(all).ToleranceSweeps() {
		system := System{Name: m.Name, Index: i, Trials: m.Trials, hue: hueOf(all, m.Trials[0])}
		maps = append(maps, ToleranceMap{system.marked(m.Status), m.Rows})
	}
	return maps
}
