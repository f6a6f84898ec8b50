package credentials

import (
	"encoding/json"
	"strings"
	"testing"

	"nines/bench"
	"nines/internal/redact"
	"nines/results"
)

func TestOperationsAreMasked(t *testing.T) {
	const secret = "s3same-0pens"
	var secrets redact.Secrets
	secrets.Add(secret)
	run := `run("login ` + secret + `")`
	faults := []bench.Interval{{Operations: []bench.Operation{{
		Fault:      "replace(n1) + at(join, " + run + ")",
		Steps:      []bench.OperationStep{{Detail: secret}},
		Unfinished: "n1 exited\n  last output:\n    cannot log in with " + secret,
		Triggered:  &bench.TriggeredFault{Fault: run},
	}}}}
	MaskRecord(&secrets, &results.Facts{}, faults, nil)
	got, err := json.Marshal(faults)
	if err != nil || strings.Contains(string(got), secret) || !strings.Contains(string(got), `\n  last output`) {
		t.Errorf("got %s, %v", got, err)
	}
}
