package scenario

import (
	"fmt"
	"testing"

	"nines/chaos"
	"nines/testbed/support/golden"
)

// A sequence needs a system that supports all its parts, and a choice one that supports some. Membership
// changes need support from both the host and the system.
func TestComposedFaults(t *testing.T) {
	messages := golden.Open(t)
	cat := fakeCatalog()
	cat.Systems = append(cat.Systems, SystemEntry{Name: "elastic", Caps: cat.Systems[2].Caps | chaos.CanMember | chaos.CanTransfer})
	cat.Hosts[0].Caps |= chaos.CanMember | chaos.CanTransfer
	for _, c := range []struct {
		systems string
		fault   string
		host    string
		refused bool
	}{
		{"[etcdraft, elastic]", "remove(follower)", "inproc", false},
		{"[etcdraft]", "remove(follower)", "inproc", true},
		{"[elastic]", "replace(leader)", "process", true},
		{"[elastic]", "remove(majority)", "inproc", true},
		{"[elastic]", "add(3)", "inproc", true},
		{"[elastic]", "transfer-leader(leader)", "inproc", true},
		{"[etcdraft]", "kill(leader), remove(n1)", "inproc", true},
		{"[etcdraft]", "kill(leader) for 2s, isolate(leader)", "inproc", false},
		{"[etcdraft]", "kill(leader) for 4s, isolate(leader)", "inproc", true},
		{"[etcdraft]", "kill(leader) for 2s, isolate(n4)", "inproc", true},
		{"[etcdraft]", "one-of(kill(leader), remove(n1))", "inproc", false},
		{"[etcdraft]", "one-of(transfer-leader(n2), remove(n1))", "inproc", true},
		{"[etcdraft]", "one-of(kill(leader), slow-sync(n1, 1ms))", "process", false},
		{"[etcdraft]", "one-of(io-error(leader), slow-sync(n1, 1ms))", "process", true},
	} {
		file := fmt.Sprintf("systems: %s\nhost: %s\nnodes: 3\nduration: 30s\nfaults:\n  - {at: 5s, for: 4s, fault: %q}\n", c.systems, c.host, c.fault)
		_, err := Parse("f.yaml", []byte(file), cat)
		golden.ErrorIf(t, messages, fmt.Sprintf("%s of %s on %s", c.fault, c.systems, c.host), err, c.refused)
	}
}

// An unquoted sequence inside { } is not mistaken for a field.
func TestSequenceWithoutQuotes(t *testing.T) {
	messages := golden.Open(t)
	_, err := Parse("f.yaml", []byte("systems: [etcdraft]\nnodes: 3\nduration: 30s\nfaults: [{at: 5s, for: 4s, fault: kill(n1), kill(n2)}]\n"), fakeCatalog())
	golden.Error(t, messages, "error", err, "f.yaml:4:35")
}
