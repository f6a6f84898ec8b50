package analyze

import (
	"testing"

	"nines/results"
	"nines/results/history"
)

// TestExportedCheck checks that the suggested analyze command selects the system's consistency model, or
// none if it is unknown.
func TestExportedCheck(t *testing.T) {
	strict := results.Guarantees{Reads: "lease", Txns: "strict-serializable"}
	for _, c := range []struct {
		facts results.Facts
		want  history.Check
	}{
		{results.Facts{Guarantees: strict}, history.Strict},
		{results.Facts{Guarantees: strict, Txns: true}, history.Strict},
		{results.Facts{Guarantees: results.Guarantees{Reads: "linearizable", Txns: "serializable"}, Txns: true}, history.Serializable},
		{results.Facts{Guarantees: results.Guarantees{Reads: "linearizable", Txns: "serializable"}}, history.Strict},
		{results.Facts{Guarantees: results.Guarantees{Reads: "local"}}, history.Nothing},
		{results.Facts{Guarantees: strict, Cut: true}, history.Nothing},
	} {
		if got := CheckOf(&c.facts); got != c.want {
			t.Errorf("%+v: %s, want %s", c.facts, got, c.want)
		}
	}
}
