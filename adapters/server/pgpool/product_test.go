package pgpool

import (
	"strings"
	"testing"
)

// A server answers only what its product allows the user, by a word of the statement. The sources are cited in
// product.go. The catalogs of Citus are tested on a real server, in the client of system files.
func TestDetectProduct(t *testing.T) {
	const (
		postgres  = "PostgreSQL 15.6 on x86_64-pc-linux-gnu"
		cockroach = "CockroachDB CCL v23.1.8 (x86_64-pc-linux-gnu)"
		yugabyte  = "PostgreSQL 11.2-YB-2.20.2.0-b0 on x86_64-pc-linux"
	)
	type answers = map[string]string
	for _, c := range []struct {
		answers answers
		peer    bool
		partial string
	}{
		{answers{"version()": postgres, "citus.version": "\t0", "pg_subscription": "t"}, false, ""},
		{answers{"version()": postgres, "citus.version": "13.0.1\t0"}, false, "Citus"},
		{answers{"version()": cockroach, "enabled_roles": "0"}, true, "CockroachDB"},
		{answers{"version()": cockroach, "enabled_roles": "1", "gossip_liveness": "3"}, true, "CockroachDB"},
		{answers{"version()": cockroach, "enabled_roles": "1", "gossip_liveness": "1"}, true, ""},
		{answers{"version()": yugabyte, "yb_servers": "3"}, true, "YugabyteDB"},
		{answers{"version()": yugabyte, "yb_servers": "1"}, true, ""},
	} {
		got, err := detectProduct(func(statement string) (string, error) {
			for word, answer := range c.answers {
				if strings.Contains(statement, word) {
					return answer, nil
				}
			}
			t.Errorf("%v: the server would refuse %q", c.answers, statement)
			return "", nil
		})
		rightView := (got.PartialView == "") == (c.partial == "") && strings.Contains(got.PartialView, c.partial)
		if err != nil || got.Peer != c.peer || !rightView {
			t.Errorf("%v: %+v (%v), want peer %t and a partial view with %q", c.answers, got, err, c.peer, c.partial)
		}
	}
}
