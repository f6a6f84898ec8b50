package plottest

import (
	"slices"
	"sync"

	"nines/analysis"
)

// Once makes a run only when it is first asked for. Each caller gets its own summaries and
// episodes to change; what these point to is shared.
func Once(run func() []analysis.Summary) func() []analysis.Summary {
	made := sync.OnceValue(run)
	return func() []analysis.Summary {
		all := slices.Clone(made())
		for i := range all {
			all[i].Episodes = slices.Clone(all[i].Episodes)
		}
		return all
	}
}
