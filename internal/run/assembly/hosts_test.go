package assembly_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/base/recorded"
	"nines/internal/run/assembly"
)

// The scenario check, the lists and the dry run agree on where the membership may change.
func TestMembershipFaultsByHost(t *testing.T) {
	cat := assembly.Catalog()
	for _, c := range []struct {
		host, fields, supported string
		why                     error
	}{
		{"inproc", "systems: [etcdraft]", "replace remove add", nil},
		{"sandbox", "systems: [etcd]", "replace", nil},
		{"ssh", "systems: [etcd]\nhosts: [a.invalid, b.invalid, c.invalid]", "replace", nil},
		{"endpoints", "systems: [{system: etcd, endpoints: 'a.invalid:1,b.invalid:1,c.invalid:1'}]", "", recorded.ErrExistingCluster},
		{"kubernetes", "systems: [etcd]", "", recorded.ErrInPods},
	} {
		hosts := assembly.Hosts()
		host := hosts[slices.IndexFunc(hosts, func(h assembly.Host) bool { return h.Name == c.host })]
		for _, k := range chaos.Kinds() {
			if k.Needs != chaos.CanMember {
				continue
			}
			want := slices.Contains(strings.Fields(c.supported), k.Name)
			text := fmt.Sprintf("%s\nhost: %s\nfaults: [{at: 1s, for: 1s, fault: %s}]", c.fields, c.host, k.Example)
			_, err := scenario.Parse("test.yaml", []byte(text), cat)
			if (err == nil) != want || c.why != nil && !strings.Contains(err.Error(), c.why.Error()) {
				t.Errorf("%s on %s: %v", k.Name, c.host, err)
			}
			f, err := chaos.Parse(k.Example)
			if err != nil || host.Supports(&k) != want || host.Injects(f) != want {
				t.Errorf("%s on %s: want support to be %t (%v)", k.Name, c.host, want, err)
			}
		}
	}
}
