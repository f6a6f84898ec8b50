package setup

import (
	"strconv"
	"strings"

	"nines/results"
)

// A trial ends early if its cluster does not recover from an episode, if a placed leader has moved, or if its process
// crashes, hangs or fails to start. The remaining episodes run in a continuation: a separate trial on a fresh cluster,
// named after the first with a part number from 2. Each continuation follows from the record of the
// previous part, so a resumed run knows what is missing.

// Rest returns the continuation of a trial with these facts, if episodes remain.
func (p Trial) Rest(f *results.Facts) (next Trial, ok bool) {
	e := f.Episodes
	if e == nil || e.Left == 0 {
		return Trial{}, false
	}
	whole := strings.TrimSuffix(p.Name, partSuffix(p.Part))
	p.Part, p.First = e.Part+1, e.Planned-e.Left
	p.Name = whole + partSuffix(p.Part)
	return p, true
}

// clusterSeed differs between the parts of a trial. Otherwise their nodes would draw the same election timeouts, and
// the first episodes of all parts would be copies of one sample.
func (x *Spec) clusterSeed() uint64 { return x.Seed + uint64(x.First)<<32 }

// PartOf returns the name of the original trial and the 1-based part number.
func PartOf(f *results.Facts) (whole string, part int) {
	part = 1
	if f.Episodes != nil {
		part = f.Episodes.Part
	}
	return strings.TrimSuffix(f.Trial, partSuffix(part)), part
}

// partSuffix returns what a part number appends to a trial's name.
func partSuffix(part int) string {
	if part == 1 {
		return ""
	}
	return "." + strconv.Itoa(part)
}
