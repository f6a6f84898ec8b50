//go:build unix

package database_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
	"nines/adapters/server/wire/mongoclient"
	"nines/adapters/server/wire/mysqlclient"
	"nines/bench"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/golden"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// join returns the client of an existing cluster, which has polled each node once.
func join(t *testing.T, addresses string, env map[string]string, change ...func(*wire.Existing)) (*database.Existing, []host.Place) {
	t.Helper()
	site, err := endpoints.Parse(addresses)
	if err != nil {
		t.Fatal(err)
	}
	c := wire.Config{Settings: options{"endpoints": addresses}, Existing: &wire.Existing{TLS: site.TLS, Getenv: func(name string) string { return env[name] }}}
	for _, f := range change {
		f(c.Existing)
	}
	var s *database.Existing
	if strings.HasPrefix(addresses, "mongodb") {
		s, err = mongoclient.Join(c)
	} else {
		s, err = mysqlclient.Join(c)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	for _, at := range site.Places() {
		_, _ = s.Status(t.Context(), at) // a later request shows the error
	}
	return s, site.Places()
}

// tryWrite returns the error of a write to the first endpoint.
func tryWrite(t *testing.T, addresses string, env map[string]string) error {
	t.Helper()
	s, at := join(t, addresses, env)
	_, err := do(t.Context(), s, at[0], write(1))
	return err
}

// wantWrite checks the error of a write to the first endpoint. An empty want stands for success.
func wantWrite(t *testing.T, addresses string, env map[string]string, want string) {
	t.Helper()
	if err := tryWrite(t, addresses, env); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s with %v: %v, want %q", addresses, env, err, want)
	}
}

// A user with all privileges can write to a read-only replica, which would break its replication.
func testMySQLReplicas(t *testing.T, a string, first dbtest.Query) {
	b := nodetest.Free(t)
	second := dbtest.MariaDB(t, b)
	both := "mysql://app@" + b + "," + a + "/shop"
	golden.Open(t).Error(t, "two primaries", tryWrite(t, both, nil))
	if tables := first.Must(t, "show tables") + second.Must(t, "show tables"); tables != "" {
		t.Fatalf("created %s", tables)
	}

	second.Must(t, "set global read_only = 1")
	s, at := join(t, both, nil)
	if _, err := do(t.Context(), s, at[0], write(1)); err != nil {
		t.Fatal(err)
	}
	if tables := second.Must(t, "show tables"); tables != "" {
		t.Errorf("created %s on the replica", tables)
	}
	first.Must(t, "set global read_only = 1")
	if _, err := do(t.Context(), s, at[1], write(2)); !errors.Is(err, bench.ErrRejected) || !errors.Is(err, reconnect.ErrReadOnly) {
		t.Errorf("a write to the demoted primary: %v", err)
	}

	// The new primary lacks the table, as after a failover that lost it.
	second.Must(t, "set global read_only = 0")
	if _, err := do(t.Context(), s, at[0], write(3)); err != nil {
		t.Errorf("a write to the new primary: %v", err)
	}
	if left, _ := s.Clean(t.Context(), at[1], prefix); len(left) == 0 {
		t.Error("the table was dropped through a replica")
	}
	const ids = "select id from nines_abcdefghijkl"
	if got := first.Must(t, ids) + " " + second.Must(t, ids); got != "1 3" {
		t.Errorf("the servers hold %s, want 1 3", got)
	}
}

// A server thread that waits outlives its connection, so writes that time out must not pile up.
func testMySQLAbandonedWrites(t *testing.T, address string, admin dbtest.Query) {
	s, at := join(t, "mysql://app@"+address+"/shop", nil)
	if _, err := do(t.Context(), s, at[0], write(1)); err != nil {
		t.Fatal(err)
	}
	admin.Must(t, "set global rpl_semi_sync_master_timeout = 600000, rpl_semi_sync_master_enabled = 1")
	var writers sync.WaitGroup
	for i := range uint64(5) {
		writers.Go(func() {
			for j := range uint64(12) {
				ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
				_, _ = do(ctx, s, at[0], bench.Op{Kind: bench.Write, Key: 100*i + j, Arg: 2})
				cancel()
			}
		})
	}
	writers.Wait()
	if n, _ := strconv.Atoi(admin.Must(t, "select count(*) from information_schema.processlist where info like 'insert%'")); n == 0 || n > database.Connections {
		t.Errorf("%d writes are waiting, want 1 to %d", n, database.Connections)
	}
	if _, err := do(t.Context(), s, at[0], bench.Op{Kind: bench.Read, Key: 1}); err != nil {
		t.Errorf("a read while writes are blocked: %v", err)
	}
}

// With the documented privileges, the server denies nothing.
func testMySQLPrivileges(t *testing.T, address string, admin dbtest.Query) {
	admin.Must(t, "create database own; create user least; grant create, drop, select, insert, update on own.* to least")
	const denials = "show global status like 'Access_denied_errors'"
	before := admin.Must(t, denials)
	s, at := join(t, "mysql://least@"+address+"/own", nil)
	ask := livetest.Definite(t, func(_ string, op bench.Op) (bench.Reply, error) { return do(t.Context(), s, at[0], op) })
	nodetest.Registers(t, []string{"n1", "n1"}, ask)
	nodetest.Transactions(t, []string{"n1", "n1"}, ask)
	if found, err := s.Stored(t.Context(), at[0]); len(found) != 1 {
		t.Errorf("found %v: %v", found, err)
	}
	if _, err := s.Clean(t.Context(), at[0], prefix); err != nil {
		t.Error(err)
	}
	if after := admin.Must(t, denials); after != before {
		t.Errorf("%s became %s", before, after)
	}
}

func testMySQLCredentials(t *testing.T, address string, admin dbtest.Query, c nodetest.Certificates) {
	admin.Must(t, "create user secure identified by 'pw' require ssl; grant all on shop.* to secure")
	password, url := options{"MYSQL_PWD": "pw"}, "mysql://secure@"+address+"/shop"
	wantWrite(t, url, password, "")
	wantWrite(t, url, nil, "Access denied")
	wantWrite(t, url+"?ssl-mode=DISABLED", password, "Access denied")
	wantWrite(t, url+"?tls=true", password, "unknown authority")
	withCA := func(file string) options { return options{"MYSQL_PWD": "pw", "NINES_MYSQL_CACERT": file} }
	otherName := strings.Replace(url, "127.0.0.1", "localhost", 1)
	for mode, withOtherName := range map[string]string{"VERIFY_CA": "", "VERIFY_IDENTITY": "localhost"} {
		wantWrite(t, url+"?ssl-mode="+mode, password, url+"?tls=true")
		wantWrite(t, url+"?ssl-mode="+mode, withCA(c.CA), "")
		wantWrite(t, url+"?ssl-mode="+mode, withCA(nodetest.NewCertificates(t, "127.0.0.1", "server").CA), "unknown authority")
		wantWrite(t, otherName+"?ssl-mode="+mode, withCA(c.CA), withOtherName)
	}
	wantWrite(t, "mysql://secure@"+address, password, "mysql://USER@HOST/DATABASE")
	wantWrite(t, "tls://"+address, options{"MYSQL_PWD": "pw", "NINES_MYSQL_USER": "secure", "NINES_MYSQL_DATABASE": "shop", "NINES_MYSQL_CACERT": c.CA}, "")
	wantWrite(t, url, options{"MYSQL_PWD": "pw", "NINES_MYSQL_CACERT": nodetest.NewCertificates(t, "127.0.0.1", "server").CA}, "certificate")
}

func testMongoDBConnectionStrings(t *testing.T, address string, admin dbtest.Query, c nodetest.Certificates) {
	admin.Must(t, `{"createUser": "app", "pwd": "pw", "roles": ["readWrite"], "$db": "shop"}`)

	password, url := options{"NINES_MONGODB_PASSWORD": "pw"}, "mongodb://app@"+address+"/shop?replicaSet=rs"
	wantWrite(t, url, password, "")
	wantWrite(t, url+"&authMechanism=SCRAM-SHA-256", password, "")
	wantWrite(t, url, options{"NINES_MONGODB_PASSWORD": "other"}, "Authentication failed")
	wantWrite(t, "mongodb://"+address+"/?authSource=shop", options{"NINES_MONGODB_USER": "app", "NINES_MONGODB_PASSWORD": "pw"}, "")
	golden.Open(t).Error(t, "another replica set", tryWrite(t, url+"2", password))
	wantWrite(t, url+"&tls=true", password, "unknown authority")
	wantWrite(t, url+"&tls=true", options{"NINES_MONGODB_PASSWORD": "pw", "NINES_MONGODB_CACERT": c.CA}, "")
}

// A connection string that omits an electable member is refused, because an application would follow
// a failover to that member and nines cannot.
func testMongoDBOmittedMember(t *testing.T, address string, admin dbtest.Query) {
	password, url := options{"NINES_MONGODB_PASSWORD": "pw"}, "mongodb://app@"+address+"/shop?replicaSet=rs"
	other := nodetest.Free(t)
	admin.Must(t, fmt.Sprintf(`{"replSetReconfig": {"_id": "rs", "version": 2, "members": [{"_id": 0, "host": %q}, {"_id": 1, "host": %q}]}, "force": true}`, address, other))
	golden.Open(t).Error(t, "an omitted member", tryWrite(t, url, password))
	wantWrite(t, url, password, address+","+other)
}
