//go:build unix

package cmd

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/clitest"
	"nines/testbed/support/dbtest"
)

// TestWatchMySQLGroup watches a replication group that nines did not start, as users with the documented privileges.
func TestWatchMySQLGroup(t *testing.T) {
	clitest.Slow(t)
	group := dbtest.MySQLGroup(t, 3)
	root := group[0].Root
	root.Must(t, "create database shop")
	// The primary is the last endpoint, which is n3.
	endpoints := func(user string) string {
		return fmt.Sprintf("mysql://%s@%s,%s,%s/shop", user, group[2].Address, group[1].Address, group[0].Address)
	}
	createUser := func(name, credentials string) {
		root.Must(t, fmt.Sprintf("create user %s %s; grant create, drop, select, insert, update on shop.* to %[1]s", name, credentials))
		executed := root.Must(t, "select @@gtid_executed")
		for _, m := range group {
			m.Root.Must(t, "do wait_for_executed_gtid_set('"+executed+"')")
		}
	}

	// Each user is new, so no server has its password in the cache of caching_sha2_password.
	for _, c := range []struct{ user, requires, parameters string }{
		{"without_tls", "none", "?ssl-mode=DISABLED"},
		{"with_tls", "ssl", ""},
	} {
		createUser(c.user, "identified by 'first-login' require "+c.requires)
		dir := filepath.Join(t.TempDir(), "run")
		out, errs, code := ninesWithEnv(t, []string{"MYSQL_PWD=first-login"},
			"watch", "mysql", "--endpoints", endpoints(c.user)+c.parameters, "--for", "2s", "--out", dir)
		clitest.WantCompleted(t, dir, code, out+errs, tooShortForP99)
		wantMySQLPrimaries(t, readWatch(t, dir), "n3")
		wantNoMySQLErrors(t, group, c.user)
	}

	createUser("switchover", "")
	p := startWatch(t, "mysql", "--endpoints", endpoints("switchover"), "--lost")
	awaitMySQLWrites(t, group[0])
	root.Must(t, "select group_replication_set_as_primary('"+group[1].Root.Must(t, "select @@server_uuid")+"')")
	awaitMySQLWrites(t, group[1])
	r := p.end(t, tooShortForP99)
	wantMySQLPrimaries(t, r, "n3", "n2")
	if r.Writes == nil || r.Writes.Lost > 0 {
		t.Errorf("the writes are %+v, want none lost", r.Writes)
	}
	if left := group[1].Root.Must(t, "show tables from shop"); left != "" {
		t.Errorf("the watches left the tables %q", left)
	}
}

// awaitMySQLWrites waits until a member has committed another 50 transactions of its own clients.
func awaitMySQLWrites(t *testing.T, m dbtest.MySQLMember) {
	t.Helper()
	const count = "select count_transactions_local_proposed %s from performance_schema.replication_group_member_stats where member_id = @@server_uuid"
	before := m.Root.Must(t, fmt.Sprintf(count, ""))
	clitest.AwaitEvery(t, 300*time.Millisecond, "the watch writes to "+m.Address, func() bool {
		return m.Root.Must(t, fmt.Sprintf(count, ">= 50 + "+before)) == "1"
	})
}

// wantMySQLPrimaries checks which nodes a watch saw as the primary, and that it wrote through every node.
func wantMySQLPrimaries(t *testing.T, r *watchRecord, want ...string) {
	t.Helper()
	var got []string
	for _, e := range r.events {
		if e.Kind == bench.EventLeader {
			got = append(got, e.Node)
		}
	}
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("the primaries are %v, want %v", got, want)
	}
	for node, name := range r.Facts.Nodes {
		wrote := func(s bench.Sample) bool { return int(s.Node) == node && s.Kind == bench.Write && succeeded(s) }
		if !slices.ContainsFunc(r.samples, wrote) {
			t.Errorf("no write through %s succeeded; errors: %v", name, r.Facts.Errors)
		}
	}
}

// wantNoMySQLErrors checks that no member has denied anything to a user, or refused a write as read-only.
func wantNoMySQLErrors(t *testing.T, group []dbtest.MySQLMember, user string) {
	t.Helper()
	for _, m := range group {
		raised := m.Root.Must(t, "select error_name from performance_schema.events_errors_summary_by_user_by_error where sum_error_raised > 0 and user = '"+user+"'")
		if strings.Contains(raised, "DENIED") || strings.Contains(raised, "ER_OPTION_PREVENTS_STATEMENT") {
			t.Errorf("%s raised these errors for %s: %s", m.Address, user, raised)
		}
	}
}
