package record

import (
	"strings"

	"nines/internal/base/recorded"
	"nines/results"
)

// completeOlderFacts fills in the fields that the analysis needs and that earlier releases did not record. It is the
// only place that infers them from a message or a name. The texts are those of the releases, so they must not change.
func completeOlderFacts(f *results.Facts) {
	if f.FailureKind == "" && strings.Contains(f.Failure, "the client has failed") {
		f.FailureKind = recorded.ClientFailed
	}
	if design := &f.Guarantees.Design; *design == (recorded.Design{}) {
		design.Synchronous = f.Adapter == "3pc"
		design.ScenarioTiming = f.Adapter == "etcd"
	}
}
