package results

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
)

// affirmed returns the questions whose answer is yes, sorted. It asks every method, so that a new question needs
// an answer for each kind in the table.
func affirmed(k TrialKind) (names []string) {
	v := reflect.ValueOf(k)
	for i := range v.NumMethod() {
		isAboutTrial := v.Method(i).Type().NumIn() == 0 // the others are about one sample
		if isAboutTrial && v.Method(i).Call(nil)[0].Bool() {
			names = append(names, v.Type().Method(i).Name)
		}
	}
	return names
}

func TestAnswers(t *testing.T) {
	const (
		recorded = "HasNodeStates KnowsWorkload HasTimes HasScheduledTimes LoadChoosesNodes "
		run      = recorded + "HasScenario KnowsFaults "
		watch    = recorded + "IsWatch HasFixedMinOutage OnlyObserves "
		imported = "IsImported KnowsFaults LoadChoosesNodes "
	)
	throughClient := strings.Replace(run, "LoadChoosesNodes ", "", 1)
	for _, c := range []struct {
		name  string
		facts Facts
		want  string
	}{
		{"empty facts", Facts{}, run + "StartedCluster"},
		{"run", Facts{Host: "inproc", Probe: time.Second}, run + "StartedCluster InProcess"},
		{"run in the sandbox", Facts{Host: "sandbox"}, run + "StartedCluster HasLocalServers"},
		{"run of probes", Facts{Host: "inproc", Probe: time.Second, Probing: true}, run + "StartedCluster InProcess"},
		{"broker before the drain", Facts{Object: bench.Messages}, run + "StartedCluster UsesBroker"},
		{"election", Facts{Object: bench.Election}, throughClient + "StartedCluster ElectsHolder"},
		{"route", Facts{Route: "hosts"}, throughClient + "StartedCluster"},
		{"existing cluster", Facts{Host: Endpoints}, run + "OnEndpoints OnExistingCluster"},
		{"Compose project", Facts{Host: ComposeHost}, run + "OnExistingCluster OnPrivateCopy HasLocalServers"},
		{"probes of an existing cluster", Facts{Host: Endpoints, Probing: true},
			run + "OnEndpoints OnExistingCluster OnlyProbesService OnlyObserves"},
		{"watch", Facts{Host: Endpoints, Kind: WatchKind, MinOutage: time.Second, Probing: true},
			watch + "OnEndpoints OnExistingCluster OnlyProbesService"},
		{"watch with load", Facts{Host: Endpoints, Kind: WatchKind, MinOutage: time.Second}, watch + "OnEndpoints OnExistingCluster"},
		{"run with the minimum of a watch", Facts{MinOutage: time.Second}, run + "StartedCluster"},
		{"history", Facts{Kind: ImportKind, Elsewhere: &Elsewhere{}}, imported + "HasTimes OutagesFromWorkload"},
		{"history without times", Facts{Kind: ImportKind, Elsewhere: &Elsewhere{Untimed: true}}, imported + "OutagesFromWorkload"},
		{"exported trial", Facts{Probe: time.Second, Kind: ImportKind, Elsewhere: &Elsewhere{Due: true}},
			imported + "HasTimes HasScheduledTimes"},
	} {
		want := slices.Sorted(strings.FieldsSeq(c.want))
		if got := affirmed(KindOf(&c.facts)); !slices.Equal(got, want) {
			t.Errorf("%s:\n got %v\nwant %v", c.name, got, want)
		}
	}
}

func TestKindOfOlderRecordsIsInferred(t *testing.T) {
	for fields, want := range map[string]Kind{
		`"host": "inproc"`:                        RunKind,
		`"host": "endpoints", "probing": true`:    RunKind,
		`"host": "endpoints", "min_outage_ns": 1`: WatchKind,
		`"elsewhere": {}`:                         ImportKind,
		`"kind": "run", "min_outage_ns": 1`:       RunKind,
	} {
		for schema := 1; schema <= FactsSchema; schema++ {
			dir := t.TempDir()
			if err := WriteBytes(filepath.Join(dir, FactsFile), fmt.Appendf(nil, `{"schema": %d, %s}`, schema, fields)); err != nil {
				t.Fatal(err)
			}
			if f, err := ReadFacts(dir); err != nil || f.Kind != want {
				t.Errorf("schema %d with %s: got %q and %v, want %q", schema, fields, f.Kind, err, want)
			}
		}
	}
}
