package cmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/testbed/support/clitest"
)

// The recorded command names the scenario as quickstart@ccfdddda, and the scenario has disk.bandwidth: 0. A new run
// accepts neither.
func TestResultsOfADeletedScenarioOpen(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(unpackRelease(t, "3258aaef-scenarios"), "pinned")
	same := filepath.Join(unpackRelease(t, "3258aaef-scenarios"), "pinned")
	rerun := []string{"run", "quickstart", "--systems", "etcdraft", "--time", "virtual", "--rate", "50", "--set", "probes.rate=20",
		"--repeat", "4", "--baseline", dir, "--threshold", "write_downtime < baseline + 50%", "--out", filepath.Join(t.TempDir(), "again")}
	for _, args := range [][]string{{"compare", dir, same}, {"project", dir, "--years", "10"}, rerun, {"report", dir}} {
		if out, errs, code := nines(t, args...); code == exit.Usage || code == exit.Internal || strings.Contains(out+errs, "ncomplete") {
			t.Errorf("%s: exit code %d:\n%s%s", args[0], code, out, errs)
		}
	}
	text, err := os.ReadFile(filepath.Join(dir, "tables.md"))
	if err != nil || !strings.Contains(string(text), "load.policy=") {
		t.Errorf("the report lacks the conditions of the recorded scenario (%v):\n%s", err, text)
	}
}

// TestReleasedSearch resumes a finished search of release 67eee934, and reproduces its finding.
func TestReleasedSearch(t *testing.T) {
	clitest.Slow(t)
	dir := unpackRelease(t, "67eee934")
	search := filepath.Join(dir, "search")
	released, err := os.ReadFile(filepath.Join(search, explore.RecordFile))
	if err != nil {
		t.Fatal(err)
	}

	resumed, errs, code := nines(t, "explore", "--resume", search, "--json")
	if code != exit.Violation {
		t.Fatalf("exit code %d, want %d:\n%s", code, exit.Violation, errs)
	}
	if !strings.Contains(errs, "another build of nines") {
		t.Errorf("no warning about the other release:\n%s", errs)
	}
	if !containsJSON(searchRecord(t, []byte(resumed)), searchRecord(t, released)) {
		t.Errorf("the record lost or changed a value:\n%s", resumed)
	}

	finding := filepath.Join(search, "broken-quorum", "linearizable", "scenario.yaml")
	if _, errs, code := nines(t, "run", finding, "--out", filepath.Join(dir, "again")); code != exit.Violation {
		t.Errorf("the finding's scenario: exit code %d, want %d:\n%s", code, exit.Violation, errs)
	}
}

// searchRecord decodes explore.json, without the time spent, which grows with each resumption.
func searchRecord(t *testing.T, text []byte) (record map[string]any) {
	t.Helper()
	if err := json.Unmarshal(text, &record); err != nil {
		t.Fatal(err)
	}
	for _, search := range record["searches"].([]any) {
		delete(search.(map[string]any), "spent_ns")
	}
	return record
}

// containsJSON reports whether a decoded value equals part, apart from additional fields.
func containsJSON(whole, part any) bool {
	switch part := part.(type) {
	case map[string]any:
		fields, _ := whole.(map[string]any)
		for name, value := range part {
			if !containsJSON(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		elements, _ := whole.([]any)
		if len(elements) != len(part) {
			return false
		}
		for i, value := range part {
			if !containsJSON(elements[i], value) {
				return false
			}
		}
		return true
	}
	return reflect.DeepEqual(whole, part)
}
