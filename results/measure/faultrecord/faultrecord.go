// Package faultrecord says what each part of an injected fault did: to which nodes, and when.
//
// This package is an implementation detail of nines.
package faultrecord

import (
	"slices"

	"nines/bench"
)

// Parts returns the parts of an injection. If the trial recorded none, as for the results of earlier releases and for
// faults that other tools injected, it derives them from the other fields. The caller must not change the result.
func Parts(v *bench.Interval) []bench.FaultPart {
	switch {
	case v.NA != "":
		return nil
	case len(v.Parts) > 0:
		return v.Parts
	}
	return derive(v)
}

// Own returns the parts of the fault itself, without those that prepared the cluster for it.
func Own(v *bench.Interval) []bench.FaultPart {
	prepared := func(p bench.FaultPart) bool { return p.Origin == bench.OriginPreparatory }
	return slices.DeleteFunc(slices.Clone(Parts(v)), prepared)
}

// union appends the nodes that a list lacks.
func union(nodes, more []string) []string {
	for _, n := range more {
		if !slices.Contains(nodes, n) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}
