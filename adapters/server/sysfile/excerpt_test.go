package sysfile

import (
	"strings"
	"testing"
)

func TestNamedFields(t *testing.T) {
	lines, members := strings.Repeat("other:1\n", 30), strings.Repeat(`"other":1,`, 30)
	for _, c := range []struct{ output, pattern, want string }{
		{"role:slave\n" + lines + "link:down,since=3\n", `^role:master|^link:up`, "... role:slave ... link:down,since=3 ..."},
		{"{" + members + `"secondary":false,"ok":1}`, `"(primary|secondary)":true`, `... "secondary":false ...`},
		{"state Joining\nsize 2", `Synced\s+size 3`, "state Joining\nsize 2"},
		{lines, "Synced", lines},
	} {
		if got := namedFields(c.output, c.pattern); got != c.want {
			t.Errorf("%s: %q, want %q", c.pattern, got, c.want)
		}
	}
}
