package scenario

import (
	"fmt"
	"strings"
	"testing"
)

func TestHolderNeedsItsWorkload(t *testing.T) {
	cat := fakeCatalog()
	other := cat.Workloads[0]
	election := other
	election.Name = holderWorkload
	cat.Workloads = append(cat.Workloads, election)
	for step, field := range map[string]string{
		`{at: 5s, for: 4s, fault: "crash(holder)"}`:                                 "faults[0].fault: crash(holder)",
		`{at: 5s, for: 4s, fault: "one-of(kill(n1), pause(holder))"}`:               "faults[0].fault: one-of(kill(n1), pause(holder))",
		`{at: 5s, for: 4s, episodes: 1, fault: kill(n1), stage: [isolate(holder)]}`: "faults[0].stage[0]: isolate(holder)",
	} {
		parse := func(workload string) error {
			_, err := Parse("f.yaml", fmt.Appendf(nil, "systems: [etcdraft]\nworkload: {name: %s}\nfaults: [%s]\nduration: 5m\n", workload, step), cat)
			return err
		}
		if err := parse(holderWorkload); err != nil {
			t.Errorf("%s: %v", step, err)
		}
		want := field + " targets the holder of a lock, but the workload " + other.Name + " has no contenders: want the workload leader-election"
		if err := parse(other.Name); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", step, err, want)
		}
	}
}

func TestEpisodeOutlastsTheLease(t *testing.T) {
	for step, want := range map[string]string{
		"for: 1s, fault: crash(holder)":               "10s is too short for a new holder, because the lease of 30s outlasts a crash of 1s",
		"for: 1s, recover: 35s, fault: crash(holder)": "",
		"for: 25s, fault: crash(holder)":              "",
		"for: 1s, fault: pause(holder)":               "", // it keeps the lock
	} {
		text := "systems: [etcd]\nworkload: {name: leader-election, lease: 30s}\nfaults: [{at: 5s, episodes: 2, " + step + "}]\n"
		_, err := Parse("f.yaml", []byte(text), builtinCatalog())
		if (err != nil) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", step, err, want)
		}
	}
}
