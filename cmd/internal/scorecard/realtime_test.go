package scorecard

import (
	"path/filepath"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

func TestViolationInVirtualTimeIsFound(t *testing.T) {
	for verdict, want := range map[analysis.Verdict]bool{analysis.VerdictOK: false, analysis.VerdictIllegal: true} {
		dir := t.TempDir()
		run, err := results.Create(filepath.Join(dir, "faults"), results.Manifest{Name: "test"})
		if err != nil {
			t.Fatal(err)
		}
		trial, err := run.Begin("mine-1", "mine", 1)
		if err != nil {
			t.Fatal(err)
		}
		read := bench.Sample{Due: 3, Sent: 3, Done: 4, Session: 2, Result: 7, Kind: bench.Read, Outcome: bench.OK, Class: bench.Main}
		if want {
			read.Result = 0
		}
		err = trial.Samples.Record([]bench.Sample{{Due: 1, Sent: 1, Done: 2, Session: 1, Arg: 7, Kind: bench.Write, Outcome: bench.OK, Class: bench.Main}, read})
		if err != nil {
			t.Fatal(err)
		}
		facts := results.Facts{Nodes: []string{"n1"}, Duration: time.Second, Guarantees: results.Guarantees{Reads: "linearizable"}}
		if _, err := trial.Finish(facts, nil, nil); err != nil {
			t.Fatal(err)
		}
		if got := hasViolation(dir); got != want {
			t.Errorf("with the verdict %s: %t", verdict, got)
		}
	}
}
