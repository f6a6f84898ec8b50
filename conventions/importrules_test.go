package conventions

import (
	"fmt"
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
		"bench/trial/a.go -> nines/results":          "",
		"analysis/new/a.go -> nines/bench":           "",
		"analysis/report/a.go -> nines/analysis/new": "",
		"cmd/internal/new/a.go -> nines/analysis":    "",
		"bench/explore/a.go -> nines/analysis":       "",

		"internal/new/a.go -> nines/bench":             "from higher folders",
		"bench/a.go -> nines/results":                  "from higher folders",
		"bench/a.go -> nines/bench/trial":              "from higher folders",
		"results/measure/outage/a.go -> nines/chaos":   "from higher folders",
		"chaos/a.go -> nines/adapters/host":            "from higher folders",
		"analysis/a.go -> nines/chaos":                 "from higher folders",
		"analysis/report/a.go -> nines/bench/scenario": "from higher folders",
		"adapters/new/a.go -> nines/analysis/linear":   "from higher folders",
		"adapters/server/a.go -> nines/bench/trial":    "from higher folders",
		"bench/explore/a.go -> nines/cmd":              "from higher folders",
		"new/a.go -> nines/bench":                      "not listed",

		"bench/run/assembly/a.go -> nines/analysis/threshold":       "does not judge",
		"bench/trial/a.go -> nines/adapters/protocol/raft":          "from its caller",
		"adapters/host/inproc/a.go -> nines/adapters/protocol/raft": "serve every system",
		"adapters/protocol/new/a.go -> nines/adapters/host":         "only the parts of a node",
		"adapters/server/nats/a.go -> nines/adapters/host/sandbox":  "any host",
		"analysis/internal/section/a.go -> nines/analysis/plot":     "from package view",

		// Tests.
		"bench/trial/a_test.go -> nines/analysis":                   "",
		"chaos/a_test.go -> nines/testbed/support/new":              "",
		"testbed/support/noise/a.go -> nines/analysis":              "",
		"adapters/host/newtest/a.go -> nines/testbed/support/noise": "from higher folders",
		"cmd/a.go -> nines/testbed/support/noise":                   "only tests may import",
		"cmd/nines/a.go -> nines/internal/testenv":                  "only tests may import",

		// Libraries.
		"adapters/protocol/etcdraft/a.go -> go.etcd.io/raft/v3/raftpb":         "",
		"bench/a_test.go -> go.etcd.io/raft/v3":                                "",
		"chaos/a_test.go -> go.uber.org/goleak":                                "",
		"bench/a.go -> go.etcd.io/raft/v3":                                     "confined to adapters/protocol/etcdraft",
		"chaos/a_test.go -> go.etcd.io/raft/v3":                                "confined to adapters/protocol/etcdraft",
		"chaos/a.go -> go.uber.org/goleak":                                     "only for tests",
		"adapters/protocol/hashiraft/a.go -> github.com/hashicorp/raft-boltdb": "not listed",
	} {
		wantComplaint(t, edge, importViolations(importGraph(t, edge)), want)
	}
}
