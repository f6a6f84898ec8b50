package assembly

import (
	"slices"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/results"
)

func TestElectionIgnoresThePolicy(t *testing.T) {
	const text = "{systems: etcd, workload: {name: leader-election}, load: {policy: 'leader + retry(timeout=9s) + hedge'}}"
	s, err := scenario.Parse("test", []byte(text), Catalog())
	if err != nil {
		t.Fatal(err)
	}
	if got := Warnings(s); len(got) != 1 || !strings.Contains(got[0], "load.policy: it has no effect") {
		t.Errorf("got %q, want one warning that load.policy has no effect", got)
	}
	x, err := Specify(List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	f := x.Facts()
	isCondition := slices.ContainsFunc(f.Scenario.Changed, func(c results.ChangedField) bool { return c.Path == "load.policy" })
	if f.Policy != results.DefaultPolicy || f.AttemptTimeout != 0 || isCondition {
		t.Errorf("the trial has the policy %q, the timeout %v and the changed fields %+v", f.Policy, f.AttemptTimeout, f.Scenario.Changed)
	}
}

func TestOnlyItsAuthorIsToldToRemoveAPolicy(t *testing.T) {
	election := []scenario.Set{{Path: "systems", Value: "[etcd]"}, {Path: "workload.name", Value: "leader-election"}}
	file, text, err := scenario.Open("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	for want, sets := range map[string][]scenario.Set{
		"the value from quickstart has no effect": election,
		"it has no effect":                        append(election, scenario.Set{Path: "load.policy", Value: "random"}),
	} {
		s, err := scenario.Parse(file, text, CatalogOfAnyMachine(), sets...)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(Warnings(s), "\n")
		wroteIt := len(sets) > len(election)
		if !strings.Contains(got, "load.policy: "+want) || strings.Contains(got, "remove it") != wroteIt {
			t.Errorf("with %v, got %q", sets, got)
		}
	}
}
