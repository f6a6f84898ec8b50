package plot

import (
	"slices"
	"testing"

	"gonum.org/v1/plot/vg"
)

func TestLabelsOfOnePointDoNotOverlap(t *testing.T) {
	area := vg.Rectangle{Max: vg.Point{X: 280, Y: 300}}
	var taken []vg.Rectangle
	for range 12 {
		r := freePlace(area, taken, vg.Point{X: 270, Y: 290}, vg.Point{X: 80, Y: 14})
		if r.Max.X > area.Max.X || r.Max.Y > area.Max.Y || slices.ContainsFunc(taken, func(o vg.Rectangle) bool { return intersect(r, o) }) {
			t.Fatalf("%v is outside the area, or overlaps one of %v", r, taken)
		}
		taken = append(taken, r)
	}
}
