package record

import (
	"slices"
	"strings"

	"nines/bench"
)

// SystemFailed reports whether an operation of a fault stopped because the system did not do its part, rather than
// because the time ran out or nines could not act.
//
// Result files have no field for that cause. If nines could not act, the error of the fault includes the reason of the
// operation. One run recorded both texts, so the comparison does not depend on their wording.
func SystemFailed(f *bench.Interval, o *bench.Operation) bool {
	return o.Unfinished != "" && !o.Expired && !strings.Contains(f.Error, o.Unfinished)
}

// countFailedOperations returns the faults, with those whose operation failed marked as effective. A cluster that
// an operation has broken may be impossible to heal, which does not void the result.
func countFailedOperations(faults []bench.Interval) []bench.Interval {
	faults = slices.Clone(faults)
	for i := range faults {
		f := &faults[i]
		at := slices.IndexFunc(f.Operations, func(o bench.Operation) bool { return SystemFailed(f, &o) })
		if at < 0 {
			continue
		}
		if f.Evidence == "" {
			f.Evidence, _, _ = strings.Cut(f.Operations[at].Unfinished, "\n")
		}
		if problem, _, _ := strings.Cut(f.Error, "\n"); problem != "" {
			f.Evidence += "; " + problem
			f.Error = ""
		}
	}
	return faults
}
