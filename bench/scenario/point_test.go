package scenario

import (
	"fmt"
	"testing"

	"nines/chaos"
	"nines/testbed/support/golden"
)

// A fault at a failpoint is rejected if no system has the failpoint. If some have it, the fault is n/a
// for the others.
func TestPointsOfSystems(t *testing.T) {
	messages := golden.Open(t)
	cat := fakeCatalog()
	caps := cat.Systems[2].Caps | chaos.CanPoint
	cat.Systems = append(cat.Systems,
		SystemEntry{Name: "twopc", Caps: caps, Points: []string{"prepared", "voted"}},
		SystemEntry{Name: "threepc", Caps: caps, Points: []string{"prepared", "voted", "precommitted"}})
	cat.Hosts[0].Caps |= chaos.CanPoint
	for _, c := range []struct {
		systems string
		fault   string
		host    string
		refused bool
	}{
		{"[etcdraft, twopc]", "at(prepared, kill(coordinator))", "inproc", false},
		{"[etcdraft]", "at(prepared, kill(coordinator))", "inproc",
			true},
		{"[etcdraft, twopc]", "at(precommitted, kill(n1))", "inproc",
			true},
		{"[twopc]", "at(promised, kill(leader))", "inproc", true},
		{"[twopc]", "at(prepared, kill(n9))", "inproc", true},
		{"[twopc]", "at(prepared, kill(coordinator))", "process", true},
		{"[twopc]", "kill(coordinator)", "inproc", true},
	} {
		file := fmt.Sprintf("systems: %s\nhost: %s\nnodes: 3\nduration: 30s\nfaults: [{at: 5s, for: 4s, fault: %q}]\n", c.systems, c.host, c.fault)
		_, err := Parse("f.yaml", []byte(file), cat)
		golden.ErrorIf(t, messages, fmt.Sprintf("%s of %s on %s", c.fault, c.systems, c.host), err, c.refused)
	}
}
