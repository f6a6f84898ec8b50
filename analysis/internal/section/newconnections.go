package section

import (
	"fmt"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/errorcount"
)

// failedConnections counts the probes over new connections that failed outside the outages.
func failedConnections(t *analysis.Summary) []Message {
	counts := errorcount.Grouped(t.Facts.ConnectionErrors)
	if len(counts) == 0 {
		return nil
	}
	failed := 0
	for _, n := range counts {
		failed += n
	}
	commonest := errorcount.Example(append(errorcount.Ranked(counts), errorcount.Other)[0])
	text := fmt.Sprintf("%d of %d new connections failed while established ones worked", failed, t.Facts.ConnectionProbes)
	if len(counts) > 1 {
		text += ", most often with"
	}
	return []Message{{
		Severity: view.Warning, Label: "New connections", Text: withFullStop(text + ": " + commonest),
		Detail: "The success ratio leaves them out. A client that opens a connection for each request sees these errors.",
	}}
}
