package listing

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/chaos"
)

// TestFaultDocs checks that every parameter of a fault is documented, and that its example parses.
func TestFaultDocs(t *testing.T) {
	for _, k := range chaos.Kinds() {
		if takes := parameters(k.Usage); len(k.Params) != takes {
			t.Errorf("%s: %d parameters are documented, and %q takes %d", k.Name, len(k.Params), k.Usage, takes)
		}
		for _, p := range k.Params {
			if !strings.Contains(strings.Join(k.Usage, " "), p.Name) {
				t.Errorf("%s: no form of %q has %s", k.Name, k.Usage, p.Name)
			}
		}
		text := "{systems: [etcdraft, paxos, 2pc, etcd], nodes: 5, duration: 20s, faults: [" + exampleStep(&k) + "]}"
		if k.Needs == chaos.CanMoveSlots {
			text = "{systems: [redis-cluster], duration: 20s, faults: [" + exampleStep(&k) + "]}"
		}
		if host := map[chaos.Caps]string{chaos.CanRun: "endpoints", chaos.CanReplace: "kubernetes"}[k.Needs]; host != "" {
			text = "{host: " + host + ", systems: [etcd], duration: 20s, faults: [" + exampleStep(&k) + "]}"
		}
		if _, err := scenario.Parse("page.yaml", []byte(text), assembly.Catalog()); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// exampleStep returns a scenario step that injects the fault's example.
func exampleStep(k *chaos.Kind) string { return fmt.Sprintf("{at: 5s, for: 4s, fault: %q}", k.Example) }

// parameters returns the largest number of arguments other than targets in any of the forms.
func parameters(forms []string) (most int) {
	for _, form := range forms {
		_, within, _ := strings.Cut(strings.TrimSuffix(form, ")"), "(")
		n := 0
		for arg := range strings.SplitSeq(within, ", ") {
			if strings.HasPrefix(arg, "n1-") || strings.HasPrefix(arg, "n3-") { // node groups such as n1-n2 are targets, not parameters
				continue
			}
			switch arg {
			case "", "T", "A | B", "A | B | C", "A -> B", "rolling":
			default:
				n += 1 + strings.Count(arg, "±")
			}
		}
		most = max(most, n)
	}
	return most
}

// TestLeaderFaults checks that faults around a leader are refused for systems without one.
func TestLeaderFaults(t *testing.T) {
	for _, fault := range []string{"quorum-loss(follower)", "constrained(follower, 250ms)", "chained(follower)"} {
		for _, s := range registry.Systems() {
			text := fmt.Sprintf("{systems: [%s], nodes: 5, duration: 20s, faults: [{at: 5s, for: 4s, fault: %q}]}", s.Name, fault)
			_, err := scenario.Parse("around.yaml", []byte(text), assembly.Catalog())
			leads := slices.Contains([]string{"etcdraft", "hashiraft", "paxos", "omnipaxos", "raft"}, s.Name)
			if leads && err != nil || !leads && err == nil {
				t.Errorf("%s, %s: %v", s.Name, fault, err)
			}
		}
	}
}
