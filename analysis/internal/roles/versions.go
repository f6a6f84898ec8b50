package roles

import (
	"cmp"
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// NodeVersions lists the releases that a node ran, in order.
type NodeVersions struct {
	Node     string        `json:"node"`
	Versions []NodeVersion `json:"versions"` // more than one if the node was upgraded
}

// A NodeVersion is a release that a node started with.
type NodeVersion struct {
	From    number.MS `json:"from_ms"` // since the base instant; negative for the first start
	Version string    `json:"version"`
}

// Versions returns the releases of each node that reported any.
func Versions(t *record.Trial) (all []NodeVersions) {
	for _, node := range t.Facts.Nodes {
		var versions []NodeVersion
		for _, e := range t.Events {
			if e.Kind == bench.EventVersion && e.Node == node {
				versions = append(versions, NodeVersion{From: number.Millis(e.At), Version: e.Detail})
			}
		}
		slices.SortStableFunc(versions, func(a, b NodeVersion) int { return cmp.Compare(a.From, b.From) })
		if versions != nil {
			all = append(all, NodeVersions{Node: node, Versions: versions})
		}
	}
	return all
}
