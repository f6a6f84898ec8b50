package patroni

import "testing"

func TestStreaming(t *testing.T) {
	for _, c := range []struct {
		node string
		replication
		ok bool
	}{
		{"n2", replication{streaming: []string{"n3", "n2"}}, true},
		{"n2", replication{streaming: []string{"n3", "pg_basebackup"}}, false},
		{"n1", replication{}, true},
		{"n1", replication{inRecovery: true}, false},
	} {
		if err := c.checkFollows(c.node, "n1"); (err == nil) != c.ok {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// A standby counts as synchronous only if PostgreSQL waits for it and Patroni has recorded it for this leader.
func TestSynchronousStandby(t *testing.T) {
	r := replication{streaming: []string{"n2", "n3"}, synchronous: []string{"n3"}}
	for state, ok := range map[syncState]bool{
		{"n1", "n3"}:    true,
		{"n1", "n2,n3"}: true,
		{"n1", "n2"}:    false,
		{"n2", "n3"}:    false,
		{"n1", ""}:      false,
	} {
		if err := r.checkSynchronous("n1", state); (err == nil) != ok {
			t.Errorf("%+v: %v", state, err)
		}
	}
}
