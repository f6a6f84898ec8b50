package setup

import (
	"strings"

	"nines/results"
)

// Rest returns the next part of a trial with these facts, if episodes remain. Each part follows from the record of the
// previous one, so a resumed run knows what is missing.
func (p Trial) Rest(f *results.Facts) (next Trial, ok bool) {
	if results.IsLastPart(f) {
		return Trial{}, false
	}
	e := f.Episodes
	whole := strings.TrimSuffix(p.Name, results.PartName("", p.Part))
	p.Part, p.First = e.Part+1, e.Planned-e.Left
	p.Name = results.PartName(whole, p.Part)
	return p, true
}

// clusterSeed differs between the parts of a trial. Otherwise their nodes would draw the same election timeouts, and
// the first episodes of all parts would be copies of one sample.
func (x *Spec) clusterSeed() uint64 { return x.Seed + uint64(x.First)<<32 }
