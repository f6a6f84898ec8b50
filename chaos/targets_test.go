package chaos

import (
	"testing"

	"nines/results/measure/faultrecord"
)

// The record of an injection says which nodes each target stood for. The fake cluster's leader is n1.
func TestTargetsAreRecorded(t *testing.T) {
	for fault, want := range map[string]string{
		"one-way(rest -> leader)":                       "rest n2 n3, leader n1",
		"partition({n1, n3} | rest)":                    "n1 n3, rest n2",
		"kill(n2)":                                      "n2",
		"kill(all)":                                     "all n1 n2 n3",
		"kill(n3) + slow-sync(leader, 1ms)":             "n3, leader n1",
		"isolate(leader), partition(n2 | rest)":         "leader n1, n2, rest n1 n3",
		"one-of(kill(leader), isolate(leader))":         "leader n1",
		"partition({n1, n2} | any)":                     "n1 n2, any n3",
		"partition(n2 | majority)":                      "n2, majority n1 n3",
		"at(prepared, partition(coordinator | rest))":   "coordinator n2, rest n1 n3",
		"at(prepared, kill(participant) + stall(rest))": "participant n3, rest n1 n2",
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.at(2*s, func() { f.reach(prepared) })
			v := run(t, f, t.Context(), Step{At: s, For: 2 * s, Fault: must(t, fault)})[0]
			if got := faultrecord.DescribeNodes(&v); got != want || len(v.Targets) == 0 {
				t.Errorf("%s: got %q, want %q: %+v", fault, got, want, v)
			}
		})
	}
}
