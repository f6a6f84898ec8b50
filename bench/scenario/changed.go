package scenario

import (
	"slices"

	"nines/results"
)

// Changed returns the fields that differ from their defaults, in the order of a recorded scenario. It looks only at
// the values, so a recorded scenario gives the same result as its file. It covers the fields outside of lists that
// have a default value. Of a default with an exception, such as `files`, or `memory` in virtual time, the first value
// counts. cat must have the workloads. It is an implementation detail of nines.
func (s *Scenario) Changed(cat Catalog) (changed []results.ChangedField) {
	scratch := *s // deriving a default overwrites the field
	general := boundPlaces("", schema(new(Scenario), &cat).fields)
	for i, p := range boundPlaces("", schema(&scratch, &cat).fields) {
		if p.byDefault.set == nil || p.isOmitted() { // an omitted field has its default, or another field replaces it
			continue
		}
		f := results.ChangedField{Path: p.path(), Default: general[i].generalDefault(), Condition: p.condition}
		f.Value, _ = inline(p.write()) // it cannot fail for a tree that a codec has written
		if at := slices.IndexFunc(s.inT, func(written Set) bool { return written.Path == f.Path }); at >= 0 {
			f.Value = s.inT[at].Value // in this form, all cells of the matrix have the same value
		}
		if derive := p.byDefault.derive; derive != nil && derive() {
			f.Default = p.write().Value
			scratch = *s
		}
		if f.Value != f.Default {
			changed = append(changed, f)
		}
	}
	return changed
}
