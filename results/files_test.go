package results

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/results/measure/quorum"
)

// recordedTrial returns the directory of a trial with two faults, and the positions of its nodes.
func recordedTrial(t *testing.T, f Facts) string {
	t.Helper()
	run, err := Create(filepath.Join(t.TempDir(), "run"), Manifest{Scenario: "faults: [{at: 8s}]", Machine: Machine{CPU: "of the run"}})
	if err != nil {
		t.Fatal(err)
	}
	trial, err := run.Begin("x-1", "x", 1)
	if err != nil {
		t.Fatal(err)
	}
	if err := trial.RecordPositions([]Positions{{Applied: []uint64{1}}}); err != nil {
		t.Fatal(err)
	}
	dir, err := trial.Finish(f, []bench.Interval{{Fault: "kill(n1)", Start: 8300 * time.Millisecond}, {Fault: "kill(n2)"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// asSchema1 replaces the facts, and leaves the trial as an earlier release would have.
func asSchema1(t *testing.T, dir string, f Facts) string {
	t.Helper()
	f.Schema = 1
	summary := `{"schema": 1, "episodes": [{"redundancy": {"lacking_ms": 1}}, {}]}`
	err := errors.Join(WriteJSON(filepath.Join(dir, FactsFile), &f), os.Remove(filepath.Join(dir, FilesFile)),
		os.WriteFile(filepath.Join(dir, TrialSummaryFile), []byte(summary), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// edit changes a file, or removes it if change is nil.
func edit(t *testing.T, dir, name string, change func([]byte) []byte) {
	t.Helper()
	path := filepath.Join(dir, name)
	data, err := os.ReadFile(path)
	if err == nil && change == nil {
		err = os.Remove(path)
	} else if err == nil {
		err = os.WriteFile(path, change(data), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func dropLastLine(b []byte) []byte { return b[:bytes.LastIndexByte(b[:len(b)-1], '\n')+1] }

func TestVerifyNamesTheDamage(t *testing.T) {
	otherNode := func(b []byte) []byte { return bytes.Replace(b, []byte("n2"), []byte("n3"), 1) }
	forWindows := func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) }
	for _, c := range []struct {
		file            string
		change          func([]byte) []byte
		want, inSchema1 string
	}{
		{SamplesFile, nil, "samples.parquet is missing", "samples.parquet is missing"},
		{FactsFile, nil, "trial.json is missing", "trial.json is missing"},
		{EventsFile, nil, "events.jsonl is missing", "events.jsonl is missing"},
		{PositionsFile, nil, "positions.jsonl is missing", "positions.jsonl is missing"},
		{FaultsFile, dropLastLine, "faults.jsonl is cut to", "faults.jsonl is cut to 1 of its 2 faults"},
		{FaultsFile, otherNode, "faults.jsonl has changed", ""},
		{FaultsFile, forWindows, "", ""},
		{FactsFile, forWindows, "", ""},
	} {
		for dir, want := range map[string]string{recordedTrial(t, Facts{}): c.want, asSchema1(t, recordedTrial(t, Facts{}), Facts{}): c.inSchema1} {
			if _, err := Verify(dir); err != nil {
				t.Fatalf("the intact trial: %v", err)
			}
			edit(t, dir, c.file, c.change)
			if _, err := Verify(dir); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", c.file, err, want)
			}
		}
	}
}

func TestTrialCannotLoseItsListOfFiles(t *testing.T) {
	for _, change := range []func([]byte) []byte{nil, dropLastLine} {
		dir := recordedTrial(t, Facts{})
		edit(t, dir, FilesFile, change)
		if _, err := Verify(dir); err == nil || !strings.Contains(err.Error(), FilesFile) {
			t.Errorf("got %v", err)
		}
	}
}

func TestReplaceFactsHidesNoDamage(t *testing.T) {
	dir := recordedTrial(t, Facts{})
	if err := ReplaceFacts(dir, &Facts{Schema: FactsSchema, System: "other"}); err != nil {
		t.Fatal(err)
	}
	if _, err := Verify(dir); err != nil {
		t.Error(err)
	}
	edit(t, dir, FaultsFile, dropLastLine)
	replaced := ReplaceFacts(dir, &Facts{Schema: FactsSchema})
	if _, err := Verify(dir); err == nil || replaced == nil {
		t.Errorf("replaced with %v, and verified with %v", replaced, err)
	}
}

func TestDelayOfALaterPartIsMigrated(t *testing.T) {
	for axis, want := range map[string]time.Duration{"rate": 300 * time.Millisecond, "at": 0} {
		f := Facts{Episodes: &Episodes{Part: 2}, Variant: []Variable{{axis, "1"}}}
		got, err := ReadFacts(asSchema1(t, recordedTrial(t, f), f))
		if err != nil || got.Episodes.Delay != want {
			t.Errorf("with the axis %s: %+v, %v", axis, got.Episodes, err)
		}
	}
}

func TestOnlySchema1IsMigrated(t *testing.T) {
	f := Facts{
		Adapter: "etcd", Failure: "load: the client has failed: the driver for n1 hangs",
		Rate: 1920, Variant: []Variable{{"rate", "60% of knee"}},
	}
	dir := recordedTrial(t, f)
	got, err := ReadFacts(dir)
	if err != nil || got.FailureKind != "" || got.Knee != 0 || got.Guarantees.Design != (Design{}) {
		t.Errorf("schema 2 is read as %+v, %v", got, err)
	}
	got, err = ReadFacts(asSchema1(t, dir, f))
	design := Design{ScenarioTiming: true, Quorum: quorum.Majority()}
	if err != nil || got.FailureKind != ClientFailed || got.Knee != 3200 || got.Guarantees.Design != design || got.Machine.CPU != "of the run" {
		t.Errorf("schema 1 is read as %+v, %v", got, err)
	}
	edit(t, dir, FactsFile, func(b []byte) []byte { return bytes.Replace(b, []byte(`"schema": 1`), []byte(`"schema": 3`), 1) })
	if _, err := ReadFacts(dir); err == nil || !strings.Contains(err.Error(), "schema 3") {
		t.Errorf("a later schema: %v", err)
	}
}
