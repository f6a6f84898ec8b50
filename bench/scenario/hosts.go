package scenario

import (
	"fmt"
	"slices"
	"strings"

	"nines/internal/humanize"

	yaml "go.yaml.in/yaml/v4"
)

// machine is the codec for the address of a machine, such as user@host.
func machine(p *string) codec {
	return value("a machine such as ubuntu@10.0.0.1", func(s string) error {
		if s == "" || s[0] == '-' || strings.ContainsAny(s, " \t\n,'\"") {
			return fmt.Errorf("%q: want a machine such as ubuntu@10.0.0.1", s)
		}
		*p = s
		return nil
	}, func() *yaml.Node { return textNode(*p) })
}

// checkHosts checks that there is one machine per node, on hosts that need a list of machines.
func (d *decoder) checkHosts(s *Scenario) {
	h := d.cat.host(s.Host)
	if h == nil || d.anyBad("hosts") || !d.ok("host") {
		return
	}
	for i, name := range s.Hosts {
		if slices.Contains(s.Hosts[:i], name) {
			d.failf(fmt.Sprintf("hosts[%d]", i), "%s is listed twice: want a different machine for each node", name)
		}
	}
	switch n := len(s.Hosts); {
	case !h.Listed && n > 0:
		var names []string
		for _, h := range d.cat.Hosts {
			if h.Listed {
				names = append(names, h.Name)
			}
		}
		d.failf("hosts", "applies only to host: %s, but the host is %s", strings.Join(names, " or "), h.Name)
	case !h.Listed && s.Sudo:
		d.failf("sudo", "applies only to machines that are listed in hosts, but the host is %s", h.Name)
	case h.Listed && n == 0:
		d.failf("hosts", "is missing: want one machine per node, such as [ubuntu@10.0.0.1, ubuntu@10.0.0.2, ubuntu@10.0.0.3]")
	case h.Listed && n < s.Nodes && d.ok("nodes"):
		d.failf("hosts", "%s for %s: want one machine per node", humanize.Count(n, "machine"), humanize.Count(s.Nodes, "node"))
	}
}
