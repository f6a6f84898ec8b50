package conventions

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// importGraph builds packages from edges such as "a/a.go -> nines/b".
func importGraph(t *testing.T, edges ...string) []*pkg {
	t.Helper()
	tree := fstest.MapFS{}
	for _, edge := range edges {
		name, imported, _ := strings.Cut(edge, " -> ")
		tree[name] = &fstest.MapFile{Data: fmt.Appendf(nil, "package p; import %q", imported)}
	}
	ps, err := parse(tree)
	if err != nil {
		t.Fatal(err)
	}
	return ps
}

// wantComplaint checks that there is exactly one complaint and that it contains want, or none if want is empty.
func wantComplaint(t *testing.T, what string, got []string, want string) {
	t.Helper()
	switch {
	case want == "" && len(got) > 0:
		t.Errorf("%s: complains: %q", what, got)
	case want != "" && (len(got) != 1 || !strings.Contains(got[0], want)):
		t.Errorf("%s: got %q, want one complaint with %q", what, got, want)
	}
}

// TestImportRules applies the real tables to imports that do not exist. It therefore also fails if a
// change of the tables allows one of the forbidden imports.
func TestImportRules(t *testing.T) {
	for edge, want := range map[string]string{
		// With the flow.
		"bench/trial/a.go -> nines/results":                               "",
		"analysis/new/a.go -> nines/bench":                                "",
		"analysis/report/a.go -> nines/analysis/new":                      "",
		"cmd/internal/new/a.go -> nines/analysis":                         "",
		"cmd/internal/new/a.go -> nines/adapters":                         "",
		"adapters/a.go -> nines/adapters/new":                             "",
		"adapters/new/a.go -> nines/adapters/replica/step":                "",
		"adapters/new/a.go -> nines/adapters/new/internal/log":            "",
		"adapters/server/new/newclient/a.go -> nines/adapters/server/new": "",
		"adapters/server/new/a.go -> nines/adapters/server/route":         "",
		"adapters/server/new/a.go -> nines/adapters/host/endpoints":       "",
		"adapters/internal/wire/new/a.go -> nines/adapters/server/redis":  "",

		// Between the sides.
		"internal/run/assembly/a.go -> nines/analysis/threshold": "the recording side does not import the analysis side",
		"bench/trial/a.go -> nines/analysis/stats":               "the recording side does not import the analysis side",
		"adapters/new/a.go -> nines/analysis/linear":             "the recording side does not import the analysis side",
		"analysis/a.go -> nines/chaos":                           "the analysis side does not import the recording side",
		"analysis/report/a.go -> nines/bench/scenario":           "the analysis side does not import the recording side",

		// Upwards.
		"bench/a.go -> nines/results":                          `layer "results" is above layer "types"`,
		"results/a.go -> nines/analysis":                       "is above",
		"internal/measurement/outage/a.go -> nines/chaos":      "is above",
		"chaos/a.go -> nines/adapters/host":                    "is above",
		"adapters/replica/a.go -> nines/adapters/link":         "is above",
		"adapters/host/inproc/a.go -> nines/adapters/raft":     "is above",
		"adapters/server/a.go -> nines/bench/trial":            "is above",
		"bench/scenario/a.go -> nines/adapters":                "is above",
		"internal/run/assembly/a.go -> nines/internal/explore": "is above",
		"analysis/internal/view/a.go -> nines/analysis/plot":   "is above",

		// Within the reports.
		"analysis/internal/section/a.go -> nines/analysis/plot": "from package view",

		// Trials, systems and hosts.
		"bench/trial/a.go -> nines/adapters/raft":                         "from its caller",
		"bench/scenario/a.go -> nines/workloads":                          "from its caller",
		"adapters/raft/a.go -> nines/adapters/paxos":                      "a protocol imports only",
		"adapters/new/a.go -> nines/adapters/host":                        "a protocol imports only",
		"adapters/new/a.go -> nines/chaos":                                "a protocol imports only",
		"docs/example/mirror/a.go -> nines/adapters/link":                 "a protocol imports only",
		"adapters/server/nats/a.go -> nines/adapters/server/redis":        "one server does not import another",
		"adapters/server/nats/a.go -> nines/adapters/raft":                "chooses a protocol",
		"adapters/server/nats/a.go -> nines/adapters/host/sandbox":        "does not import its host",
		"adapters/internal/sysfile/a.go -> nines/adapters/host/ssh":       "does not import its host",
		"adapters/internal/wire/a/a.go -> nines/adapters/internal/wire/b": "one wire client does not import another",
		"adapters/host/ssh/a.go -> nines/adapters/host/sandbox":           "one host does not import another",

		// An exception covers one import of one package.
		"analysis/claims/a.go -> nines/bench/scenario":     "",
		"analysis/claims/a.go -> nines/bench/trial":        "the analysis side",
		"analysis/claims/sub/a.go -> nines/bench/scenario": "the analysis side",

		// Tests.
		"bench/trial/a_test.go -> nines/analysis":                       "",
		"chaos/a_test.go -> nines/internal/test/new":                    "",
		"adapters/server/servertest/a.go -> nines/analysis":             "",
		"internal/test/noise/a.go -> nines/analysis":                    "",
		"adapters/server/a.go -> nines/adapters/server/servertest":      "only tests may import",
		"cmd/nines/a.go -> nines/internal/test/testenv":                 "only tests may import",
		"cmd/internal/thresholdreport/a.go -> nines/internal/test/more": "only tests may import",

		// No layer.
		"internal/new/a.go -> fmt": "belongs to no layer",
		"bench/new/a.go -> fmt":    "belongs to no layer",

		// Libraries.
		"adapters/etcdraft/a.go -> go.etcd.io/raft/v3/raftpb":         "",
		"bench/a_test.go -> go.etcd.io/raft/v3":                       "",
		"chaos/a_test.go -> go.uber.org/goleak":                       "",
		"bench/a.go -> go.etcd.io/raft/v3":                            "confined to adapters/etcdraft",
		"chaos/a_test.go -> go.etcd.io/raft/v3":                       "confined to adapters/etcdraft",
		"chaos/a.go -> go.uber.org/goleak":                            "only for tests",
		"adapters/hashiraft/a.go -> github.com/hashicorp/raft-boltdb": "not listed",
	} {
		wantComplaint(t, edge, rules.violations(importGraph(t, edge)), want)
	}
}

// TestImportRulesHaveNoLoopholes tries the edits of the tables that would silence a violation.
func TestImportRulesHaveNoLoopholes(t *testing.T) {
	for _, c := range []struct{ layer, entry, want string }{
		{"load and faults", "internal/new", ""},
		{"load and faults", "analysis/stats", "belongs to the analysis side"},
		{"commands", "adapters/raft", "belongs to the recording side"},
		{"analysis", "results/history", "belongs to the shared side"},
		{"assembly", "bench/trial", `is in layers "trials" and "assembly"`},
		{typesLayer, "bench/new", "the only exported packages that both sides share"},
	} {
		edited := importRules{layers: slices.Clone(layers)}
		edited.layers[slices.IndexFunc(layers, func(l layer) bool { return l.name == c.layer })].dirs += " " + c.entry
		wantComplaint(t, c.entry+" in layer "+c.layer, edited.loopholes(), c.want)
	}
	for e, want := range map[exception]string{
		{"internal/run/assembly", "analysis", "a reason"}: "move the code",
		{"analysis", "internal/base/command", "a reason"}: "move the code",
		{"bench/trial", "analysis", ""}:                   "has no reason",
	} {
		wantComplaint(t, fmt.Sprint(e), importRules{exceptions: []exception{e}}.loopholes(), want)
	}
}

func TestStaleImportRules(t *testing.T) {
	r := importRules{
		layers:     []layer{{"low", shared, "a"}, {"high", commands, "b/..."}},
		exceptions: []exception{{"a", "b", "a reason"}},
		libraries:  map[string]library{"example.com/lib": {code: "b"}},
	}
	const upwards, usesLibrary = "a/a.go -> nines/b", "b/b.go -> example.com/lib/part"
	wantComplaint(t, "all in use", r.stale(importGraph(t, upwards, usesLibrary)), "")
	wantComplaint(t, "import moved to a test", r.stale(importGraph(t, "a/a_test.go -> nines/b", usesLibrary)), "no longer needs its exception")
	wantComplaint(t, "library removed", r.stale(importGraph(t, upwards, "b/b.go -> fmt")), "no package imports library")
	r.layers = []layer{{"only", shared, "a b"}}
	wantComplaint(t, "import now allowed", r.stale(importGraph(t, upwards, usesLibrary)), "no longer needs its exception")
	r.layers, r.exceptions = []layer{{"only", shared, "b gone"}}, nil
	wantComplaint(t, "package removed", r.stale(importGraph(t, usesLibrary)), "gone, which is no package")
}
