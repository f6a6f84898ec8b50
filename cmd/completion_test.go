package cmd

import (
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
)

// TestCompletion checks the candidates that a shell receives.
func TestCompletion(t *testing.T) {
	for typed, want := range map[string]string{
		"nines sat":                     "saturate",
		"nines run quick":               "quickstart quickstart-txn",
		"nines run --systems etcd":      "etcd etcdraft",
		"nines run --systems paxos,2":   "paxos,2pc paxos,2pc-raft",
		"nines run --time v":            "virtual",
		"nines watch e":                 "etcd",
		"nines run quickstart --durati": "--duration",
		"nines list wor":                "workloads",
	} {
		t.Setenv("COMP_LINE", typed)
		out, errs, code := nines(t)
		got := strings.Fields(out)
		slices.Sort(got)
		if code != exit.OK || errs != "" || strings.Join(got, " ") != want {
			t.Errorf("%q: exit code %d, %s%q, want %q", typed, code, errs, got, want)
		}
	}
}
