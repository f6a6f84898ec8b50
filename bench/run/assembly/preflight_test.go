package assembly_test

import (
	"strings"
	"testing"

	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/testbed/support/golden"
)

func TestCatalogChecksThresholds(t *testing.T) {
	for threshold, want := range map[string]string{
		"write_downtime < 5s":       "",
		"write_downtim < 5s":        "write_downtim",
		"write_downtime(raft) < 5s": "raft", // the scenario has no such system
	} {
		text := "systems: [paxos]\nfaults: [{at: 2s, for: 3s, fault: kill(leader)}]\nthresholds: ['" + threshold + "']\n"
		_, err := scenario.Parse("my.yaml", []byte(text), explore.CheckingThresholds(assembly.Catalog(), assembly.List, assembly.OutlineOf))
		switch {
		case want == "" && err != nil:
			t.Errorf("%s: %v", threshold, err)
		case want != "" && (err == nil || !strings.Contains(err.Error(), "my.yaml:3") || !strings.Contains(err.Error(), want)):
			t.Errorf("%s: got %v, want an error in line 3 that names %s", threshold, err, want)
		}
	}
}

func TestReadOnlyRunRefusesWriteDowntime(t *testing.T) {
	const text = "host: endpoints\nnodes: 1\nload: {rate: 0}\nsystems: [{system: etcd, endpoints: 'http://127.0.0.1:2379', read-only: true}]\nthresholds: ['write_downtime < 5s']\n"
	_, err := scenario.Parse("my.yaml", []byte(text), explore.CheckingThresholds(assembly.Catalog(), assembly.List, assembly.OutlineOf))
	golden.Open(t).Error(t, "write_downtime", err)
}
