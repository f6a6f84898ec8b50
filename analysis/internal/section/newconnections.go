package section

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// failedConnections counts the probes over new connections that failed outside the outages.
func failedConnections(t *analysis.Summary) []Message {
	counts := t.Facts.ConnectionErrors
	if len(counts) == 0 {
		return nil
	}
	failed := 0
	for _, n := range counts {
		failed += n
	}
	commonest := slices.MinFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	text := fmt.Sprintf("%d of %d new connections failed while established ones worked", failed, t.Facts.ConnectionProbes)
	if len(counts) > 1 {
		text += ", most often with"
	}
	return []Message{{
		Severity: view.Warning, Label: "New connections", Text: withFullStop(text + ": " + commonest),
		Detail: "The success ratio leaves them out. A client that opens a connection for each request sees these errors.",
	}}
}
