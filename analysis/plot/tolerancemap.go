package plot

import (
	"nines/analysis"
	"nines/analysis/internal/view"
)

// A ToleranceMap shows the availability of one system at several cluster sizes, for each number of
// killed nodes and each two-way network partition.
type ToleranceMap struct {
	System // the system's name omits the cluster size
	Rows   []view.ToleranceRow
}

// ToleranceMaps returns a map for each system that has fault tolerance results, in order of first
// appearance.
func ToleranceMaps(all []analysis.Summary) (maps []ToleranceMap) {
	for i, m := range view.Of(all).ToleranceSweeps() {
		system := System{Name: m.Name, Index: i, Trials: m.Trials, hue: hueOf(all, m.Trials[0])}
		maps = append(maps, ToleranceMap{system.marked(m.Status), m.Rows})
	}
	return maps
}
