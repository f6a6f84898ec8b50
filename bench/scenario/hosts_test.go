package scenario

import (
	"reflect"
	"testing"

	"nines/chaos"
	"nines/testbed/support/golden"
)

// A list of machines is required on hosts that need one, and rejected elsewhere.
func TestHosts(t *testing.T) {
	messages := golden.Open(t)
	cat := fakeCatalog()
	cat.Hosts = append(cat.Hosts, HostEntry{Name: "fleet", Caps: chaos.CanLink, Listed: true})
	for text, refused := range map[string]bool{
		"{systems: etcdraft, host: fleet, hosts: [a, me@b, c]}":    false,
		"{systems: etcdraft, host: fleet, hosts: [a, b, c, d]}":    false,
		"{systems: etcdraft, host: fleet}":                         true,
		"{systems: etcdraft, host: fleet, hosts: [a, b]}":          true,
		"{systems: etcdraft, host: fleet, hosts: [a, b, a]}":       true,
		"{systems: etcdraft, hosts: [a, b, c]}":                    true,
		"{systems: etcdraft, host: fleet, hosts: [a, b, -oBad=x]}": true,
	} {
		s, err := Parse("test.yaml", []byte(text), cat)
		golden.ErrorIf(t, messages, text, err, refused)
		if err != nil {
			continue
		}
		yaml, err := s.YAML()
		if err != nil {
			t.Fatal(err)
		}
		if again, err := Parse("again.yaml", yaml, cat); err != nil || !reflect.DeepEqual(again.Hosts, s.Hosts) {
			t.Errorf("%s: %v is read back as %+v, %v", text, s.Hosts, again, err)
		}
	}
}
