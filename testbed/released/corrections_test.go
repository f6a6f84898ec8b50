package released

import (
	"slices"
)

// A correction reports whether a change is a wrong result of the last release that has been corrected.
type correction func(change) bool

// corrections lists the results that may differ from those of the last release. Keep each entry as narrow as its
// reason. If users must act on it, give the step in docs/upgrading.md.
func corrections() []correction {
	return []correction{
		// The lead-in of each part of a trial improved the values of the whole. The values of injections and the exit
		// codes were right.
		func(c change) bool { return c.inParts && c.metric != "" && c.fault == "" },
	}
}

func withoutCorrected(changes []change, corrected []correction) []change {
	return slices.DeleteFunc(changes, func(c change) bool {
		return slices.ContainsFunc(corrected, func(covers correction) bool { return covers(c) })
	})
}
