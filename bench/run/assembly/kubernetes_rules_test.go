package assembly_test

import (
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
)

// A run needs the permissions of its own faults, and no others. Optional ones are in parentheses here.
func TestKubernetesRules(t *testing.T) {
	const (
		behind   = "host: endpoints, nodes: 1, systems: [{system: redis, endpoints: 'db:1', selector: app=db}]"
		existing = "host: kubernetes, systems: [{system: etcd, selector: app=db}]"
	)
	for _, c := range []struct{ target, fault, want string }{
		{"systems: [etcdraft]", "kill(leader)", ""},
		{behind, "force-delete-pod(follower)", "delete, list, watch pods; list poddisruptionbudgets.policy"},
		{behind, "evict-pod(leader)", "list, watch pods; create pods/eviction; list poddisruptionbudgets.policy"},
		{existing, "rollout()", "(list events); list, watch pods; patch statefulsets.apps; create, delete, patch jobs.batch"},
		{existing, "one-of(crash(leader), delete-pod(leader))",
			"(list events); delete, list, watch pods; (create, get pods/exec); create, delete, patch jobs.batch; list poddisruptionbudgets.policy"},
		{strings.Replace(behind, "app=db", "app=db, ignore-budget: all", 1), "delete-pod(any)", "delete, list, watch pods; (list poddisruptionbudgets.policy)"},
		{"host: kubernetes, systems: [{system: etcd, volume: 1Gi}]", "delete-pod(any)", "(list events); delete, list, watch pods; create secrets; create services; " +
			"create statefulsets.apps; create, delete, patch jobs.batch; (list poddisruptionbudgets.policy)"},
	} {
		text := "{" + c.target + ", duration: 20s, faults: [{at: 1s, for: 1s, fault: '" + c.fault + "'}]}"
		s, err := scenario.Parse("s.yaml", []byte(text), assembly.Catalog())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range assembly.KubernetesRules(assembly.List(s)...) {
			if got = append(got, r.String()); r.Optional {
				got[len(got)-1] = "(" + r.String() + ")"
			}
		}
		if got := strings.Join(got, "; "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", text, got, c.want)
		}
	}
}
