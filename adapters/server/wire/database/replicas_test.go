//go:build unix

package database_test

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

const leastPrivileges = "create user least; grant create, drop, select, insert, update on shop.* to least"

func acceptUnknown(e *wire.Existing) { e.AcceptUnknownRole = true }

// A watched cluster is a client whose nodes are polled before each step.
type watched struct {
	*database.Existing
	t  *testing.T
	at []host.Place
}

func watch(t *testing.T, addresses string, change ...func(*wire.Existing)) watched {
	s, at := join(t, addresses, options{"NINES_MONGODB_PASSWORD": "pw"}, change...)
	return watched{s, t, at}
}

// write polls all nodes twice, because a poll may find its connection closed, and writes through one.
func (w watched) write(node int) error {
	for range 2 {
		for _, at := range w.at {
			_, _ = w.Status(w.t.Context(), at) // it may be down
		}
	}
	_, err := do(w.t.Context(), w, w.at[node], write(1))
	return err
}

// wantPrimary checks that a write through a node succeeds, and that the node names the primary.
func (w watched) wantPrimary(when string, node int, primary string) {
	w.t.Helper()
	err := w.write(node)
	if status, _ := w.Status(w.t.Context(), w.at[node]); err != nil || status.Leader != primary {
		w.t.Fatalf("%s: the primary is %q, want %s; write: %v", when, status.Leader, primary, err)
	}
}

// wantNoWrite checks that a node is not used for a write or for the removal of tables, and returns the write's error.
func (w watched) wantNoWrite(when string, node int, why string) error {
	w.t.Helper()
	err := w.write(node)
	if !errors.Is(err, bench.ErrRejected) || !strings.Contains(err.Error(), why) {
		w.t.Fatalf("%s: %v, want a rejection with %q", when, err, why)
	}
	if _, err := w.Stored(w.t.Context(), w.at[node]); err == nil {
		w.t.Fatalf("%s: nines cleanup would use the node", when)
	}
	return err
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port
}

// Neither server has read_only after a start. One user has the documented privileges, and the other has all.
func TestMariaDBReplicasAreNotWritten(t *testing.T) {
	t.Parallel()
	a, b := nodetest.Free(t), nodetest.Free(t)
	args := func(id int, more ...string) []string {
		return append(more, "--log-bin=log", "--log-slave-updates", "--gtid-strict-mode", fmt.Sprint("--server-id=", id))
	}
	first, second := dbtest.MariaDB(t, a, args(1)...), dbtest.MariaDB(t, b, args(2)...)
	follow := func(source string) string {
		return "change master to master_host = '127.0.0.1', master_port = " + portOf(source) + ", master_user = 'app', master_use_gtid = current_pos; start slave"
	}
	catchUp := func(replica, source dbtest.Query) {
		t.Helper()
		replica.Await(t, "show status like 'Slave_running'", "ON")
		replica.Await(t, "select @@gtid_current_pos", source.Must(t, "select @@gtid_current_pos"))
	}
	second.Must(t, follow(a))
	first.Must(t, leastPrivileges)
	catchUp(second, first)
	var pairs, alone []watched
	for _, user := range []string{"least", "app"} {
		pairs = append(pairs, watch(t, "mysql://"+user+"@"+a+","+b+"/shop"))
		alone = append(alone, watch(t, "mysql://"+user+"@"+b+"/shop", acceptUnknown))
	}
	wantPrimary := func(when, primary string) {
		t.Helper()
		for _, w := range pairs {
			w.wantPrimary(when, 1, primary)
		}
	}
	wantReplica := func(when, why string) {
		t.Helper()
		for _, w := range alone {
			_ = w.wantNoWrite(when, 0, why)
		}
	}

	wantPrimary("at the start", "n1")
	wantReplica("as the only endpoint", "replicates")
	dbtest.RestartMariaDB(t, b, second, args(2)...)
	wantPrimary("after a restart of the replica", "n1")
	dbtest.RestartMariaDB(t, b, second, args(2, "--skip-slave-start")...)
	wantPrimary("after a restart without replication", "n1")
	wantReplica("after a restart without replication", "nobody has promoted it")
	_ = watch(t, "mysql://least@"+b+"/shop").wantNoWrite("when it was never seen to replicate", 0, "--accept-unknown-role")
	second.Must(t, "start slave")
	catchUp(second, first)
	if state := second.Must(t, "select @@gtid_binlog_state"); strings.Contains(state, "0-2-") {
		t.Fatalf("the replica has transactions of its own: %s", state)
	}

	first.Must(t, "set global read_only = 1")
	catchUp(second, first)
	second.Must(t, "stop slave")
	wantPrimary("after a promotion that keeps the settings", "n2")
	first.Must(t, follow(b)+"; set global read_only = 0")
	catchUp(first, second)
	wantPrimary("with a demoted primary that is writable", "n2")
	if left, _ := pairs[0].Clean(t.Context(), pairs[0].at[0], prefix); len(left) == 0 {
		t.Fatal("the table was dropped on the demoted primary")
	}

	pairs[0] = watch(t, "mysql://least@"+a+","+b+"/shop") // a client that has cleaned up writes no more
	second.Must(t, "shutdown")
	first.Await(t, "show status like 'Slave_running'", "OFF")
	for _, w := range pairs {
		_ = w.wantNoWrite("while the primary is down", 0, "replicates")
	}
	first.Must(t, "set global read_only = 1")
	for _, w := range pairs {
		_ = w.wantNoWrite("with read_only", 0, "read-only")
	}
	first.Must(t, "set global read_only = 0")
	for _, w := range pairs {
		w.wantPrimary("after a promotion by read_only alone", 0, "n1")
	}
}

// MySQL shows its replication only to a user with REPLICATION CLIENT, whom least is not.
func TestMySQLReplicasAreNotWritten(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	servers := dbtest.MySQLServers(t, 2)
	a, b, first, second := servers[0].Address, servers[1].Address, servers[0].Root, servers[1].Root
	follow := func(source, channel string) string {
		return fmt.Sprintf("change replication source to source_host = '127.0.0.1', source_port = %s, source_user = 'root', "+
			"source_auto_position = 1 for channel '%s'; start replica", portOf(source), channel)
	}
	catchUp := func(replica, source dbtest.Query) {
		t.Helper()
		replica.Must(t, "do wait_for_executed_gtid_set('"+source.Must(t, "select replace(@@gtid_executed, '\\n', '')")+"')")
	}
	second.Must(t, follow(a, ""))
	first.Must(t, "create database shop; "+leastPrivileges+"; create user monitor; grant all on shop.* to monitor; grant replication client on *.* to monitor")
	catchUp(second, first)
	url := func(user string, addresses ...string) string {
		return "mysql://" + user + "@" + strings.Join(addresses, ",") + "/shop"
	}
	pairs := []watched{watch(t, url("least", a, b)), watch(t, url("monitor", a, b))}
	for _, w := range pairs {
		w.wantPrimary("at the start", 1, "n1")
	}
	watch(t, url("least", a)).wantPrimary("a server that has never replicated", 0, "n1")
	_ = watch(t, url("least", b)).wantNoWrite("as the only endpoint", 0, "replicates")
	_ = watch(t, url("monitor", b)).wantNoWrite("as the only endpoint", 0, "replicates")

	first.Must(t, "set global read_only = 1")
	catchUp(second, first)
	if own := second.Must(t, "select instr(@@gtid_executed, @@server_uuid)"); own != "0" {
		t.Fatal("the replica has transactions of its own")
	}
	second.Must(t, "stop replica")
	for _, w := range pairs {
		w.wantPrimary("after a promotion that keeps the settings", 0, "n2")
	}
	watch(t, url("least", b, a)).wantPrimary("with the GTIDs of another endpoint", 0, "n1")
	err := watch(t, url("least", b)).wantNoWrite("with the GTIDs of an unknown server", 0, "REPLICATION CLIENT")
	if !errors.Is(err, refusal.ErrUnsuitable) || errors.Is(err, bench.ErrFatal) {
		t.Errorf("%v, want a refusal", err)
	}
	watch(t, url("least", b), acceptUnknown).wantPrimary("with the risk accepted", 0, "n1")

	first.Must(t, follow(b, "named")+"; set global read_only = 0")
	for _, w := range pairs {
		w.wantPrimary("with a demoted primary that is writable", 0, "n2")
	}
	second.Must(t, "set global read_only = 1")
	_ = pairs[1].wantNoWrite("with a named channel", 0, "replicates")
	if err := pairs[0].wantNoWrite("with a named channel", 0, "REPLICATION CLIENT"); !errors.Is(err, bench.ErrFatal) {
		t.Errorf("%v would count as an outage", err)
	}
	for _, q := range []dbtest.Query{first, second} {
		const denials = "select error_name from performance_schema.events_errors_summary_by_user_by_error " +
			"where sum_error_raised > 0 and user = 'least' and error_name like '%DENIED%'"
		if got := q.Must(t, denials); got != "" {
			t.Errorf("the user was denied: %s", got)
		}
	}

	first.Must(t, "stop replica; reset replica all; set global group_replication_group_name = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa'")
	_ = watch(t, url("monitor", a)).wantNoWrite("a member outside its group", 0, "has not joined")
}

func TestMongoDBMemberThatRunsStandaloneIsNotWritten(t *testing.T) {
	t.Parallel()
	address := nodetest.Free(t)
	admin := dbtest.MongoDB(t, address)
	admin.Must(t, `{"createUser": "least", "pwd": "pw", "roles": ["readWrite"], "$db": "nines"}`)
	admin.Must(t, `{"createUser": "monitor", "pwd": "pw", "roles": ["readWrite", {"role": "clusterMonitor", "db": "admin"}], "$db": "nines"}`)
	url := func(user string) string { return "mongodb://" + user + address + "/nines?directConnection=true" }
	running := watch(t, url("least@"), acceptUnknown)
	running.wantPrimary("as a member", 0, "n1")

	dbtest.RestartMongoDBStandalone(t, address, admin)
	livetest.Await(t, "the client to reconnect", func() error {
		switch err := running.write(0); {
		case err == nil:
			t.Fatal("a write succeeded after the restart")
		case !strings.Contains(err.Error(), "standalone"):
			return err
		}
		return nil
	})
	for user, why := range map[string]string{"": "standalone", "monitor@": "standalone", "least@": "--accept-unknown-role"} {
		_ = watch(t, url(user)).wantNoWrite("as "+user, 0, why)
	}
	admin.Must(t, `{"delete": "system.replset", "deletes": [{"q": {}, "limit": 0}], "$db": "local"}`)
	watch(t, url("monitor@")).wantPrimary("without a replica set", 0, "n1")
	watch(t, url("least@"), acceptUnknown).wantPrimary("with the risk accepted", 0, "n1")
}
