package trialkind

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/results"
)

// affirmed returns the questions whose answer is yes, sorted. It asks every method, so that a new question needs
// an answer for each kind in the table.
func affirmed(k Kind) (names []string) {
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
		facts results.Facts
		want  string
	}{
		{"empty facts", results.Facts{}, run + "StartedCluster"},
		{"run", results.Facts{Host: "inproc", Probe: time.Second}, run + "StartedCluster InProcess"},
		{"run in the sandbox", results.Facts{Host: "sandbox"}, run + "StartedCluster HasLocalServers"},
		{"run of probes", results.Facts{Host: "inproc", Probe: time.Second, Probing: true}, run + "StartedCluster InProcess"},
		{"broker before the drain", results.Facts{Object: bench.Messages}, run + "StartedCluster UsesBroker"},
		{"election", results.Facts{Object: bench.Election}, throughClient + "StartedCluster ElectsHolder"},
		{"route", results.Facts{Route: "hosts"}, throughClient + "StartedCluster"},
		{"existing cluster", results.Facts{Host: results.Endpoints}, run + "OnExistingCluster"},
		{"probes of an existing cluster", results.Facts{Host: results.Endpoints, Probing: true},
			run + "OnExistingCluster OnlyProbesService OnlyObserves"},
		{"watch", results.Facts{Host: results.Endpoints, MinOutage: time.Second, Probing: true},
			watch + "OnExistingCluster OnlyProbesService"},
		{"watch with load", results.Facts{Host: results.Endpoints, MinOutage: time.Second}, watch + "OnExistingCluster"},
		{"run with only the minimum of a watch", results.Facts{MinOutage: time.Second}, watch + "StartedCluster"},
		{"history", results.Facts{Elsewhere: &results.Elsewhere{}}, imported + "HasTimes OutagesFromWorkload"},
		{"history without times", results.Facts{Elsewhere: &results.Elsewhere{Untimed: true}}, imported + "OutagesFromWorkload"},
		{"exported trial", results.Facts{Probe: time.Second, Elsewhere: &results.Elsewhere{Due: true}},
			imported + "HasTimes HasScheduledTimes"},
	} {
		want := slices.Sorted(strings.FieldsSeq(c.want))
		if got := affirmed(Of(&c.facts)); !slices.Equal(got, want) {
			t.Errorf("%s:\n got %v\nwant %v", c.name, got, want)
		}
	}
}
