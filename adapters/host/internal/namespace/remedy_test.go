//go:build linux

package namespace

import (
	"errors"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

func TestRemedy(t *testing.T) {
	messages := golden.Open(t)
	const no = "mount /proc: operation not permitted"
	for name, c := range map[string]struct {
		why      string
		settings map[string]string
		root     bool
		command  string // what the remedy tells the user to type
	}{
		"AppArmor": {no, map[string]string{"kernel.apparmor_restrict_unprivileged_userns": "1", "user.max_user_namespaces": "95000"}, false,
			"sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"},
		"two settings": {no, map[string]string{"kernel.unprivileged_userns_clone": "0", "user.max_user_namespaces": "0"}, false,
			"sudo sysctl -w kernel.unprivileged_userns_clone=1 user.max_user_namespaces=15000"},
		"a setting, as root":  {no, map[string]string{"user.max_net_namespaces": "0"}, true, "sysctl -w user.max_net_namespaces=15000"},
		"no setting":          {no, nil, false, "--privileged"},
		"no setting, as root": {no, nil, true, "--privileged"},
		"no veth":             {"add a pair of interfaces: operation not supported", nil, false, "sudo modprobe veth"},
	} {
		got := remedy(errors.New(c.why), func(name string) string { return c.settings[name] }, c.root)
		messages.Check(t, name, got)
		if !strings.Contains(got, c.command) || c.root && strings.Contains(got, "sudo") {
			t.Errorf("%s: got %q, want %q", name, got, c.command)
		}
	}
}
