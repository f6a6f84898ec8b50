//go:build unix

package database_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/mongoclient"
	"nines/adapters/server/wire/mysqlclient"
	"nines/bench"
	"nines/testbed/support/dbtest"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type options = map[string]string

func TestInvalidOptions(t *testing.T) {
	for _, c := range []struct {
		client  func(wire.Config) (wire.Client, error)
		options options
		want    string
	}{
		{mysqlclient.New, options{"reads": "all"}, "primary"},
		{mysqlclient.New, options{"parseTime": "maybe"}, "maybe"},
		{mongoclient.New, options{"readConcern": "local"}, "readConcernLevel"},
		{mongoclient.New, options{"readConcernLevel": "linear"}, "linearizable"},
		{mongoclient.New, options{"w": "0"}, "w=1"},
	} {
		if _, err := c.client(wire.Config{Options: c.options}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v, want an error with %q", c.options, err, c.want)
		}
	}
}

const prefix = "nines/ABCDEFGHIJKL/"

type dialer interface {
	Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error)
}

// do performs an operation in a new session.
func do(ctx context.Context, d dialer, at host.Place, op bench.Op) (bench.Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, livetest.Timeout)
	defer cancel()
	s, err := d.Dial(ctx, at, prefix, 0)
	if err != nil {
		return bench.Reply{}, err
	}
	defer s.Close()
	return s.Do(ctx, &op)
}

func write(id uint64) bench.Op { return bench.Op{Kind: bench.Write, Key: 1, Arg: id, Size: 8} }

// checkOperations performs every kind of operation, and returns the client.
func checkOperations(t *testing.T, at host.Place, newClient func(wire.Config) (wire.Client, error), cfg wire.Config) wire.Client {
	c, err := newClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	if err := errors.Join(c.Ping(t.Context(), at), c.Setup(t.Context(), []host.Place{at}), c.Setup(t.Context(), []host.Place{at})); err != nil {
		t.Fatal(err)
	}
	ask := func(_ string, op bench.Op) (bench.Reply, error) { return do(t.Context(), c, at, op) }
	nodetest.Registers(t, []string{at.Name}, ask)
	nodetest.Transactions(t, []string{at.Name}, ask)

	// Concurrent additions to a key that does not exist yet lose no update.
	var adders sync.WaitGroup
	errs := make([]error, 8)
	for i := range errs {
		adders.Go(func() {
			_, errs[i] = ask("", bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.Add, Key: 50, Arg: 1}}}})
		})
	}
	adders.Wait()
	var committed uint64
	for _, err := range errs {
		if err == nil {
			committed++
		} else if !errors.Is(err, bench.ErrAborted) {
			t.Errorf("a concurrent addition: %v", err)
		}
	}
	if r, err := ask("", bench.Op{Kind: bench.Read, Key: 50}); err != nil || r.Value != committed || committed == 0 {
		t.Errorf("the sum is %d (%v) after %d additions", r.Value, err, committed)
	}

	rows := 0
	if err := c.(replicaScanner).ScanReplica(t.Context(), at, prefix, func(string, []byte) { rows++ }); err != nil || rows != 6 {
		t.Errorf("the replica has %d rows (%v), want 6", rows, err)
	}
	if _, err := do(t.Context(), c, host.Place{Name: "down", Client: nodetest.Free(t)}, write(1)); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a write to a closed port: %v, want a rejection", err)
	}
	return c
}

// The subtests share one server, which takes seconds of CPU time to install and start.
func TestMySQL(t *testing.T) {
	t.Parallel()
	at, c := host.Place{Name: "n1", Client: nodetest.Free(t)}, nodetest.NewCertificates(t, "127.0.0.1", "server")
	admin := dbtest.MariaDB(t, at.Client, "--ssl-ca="+c.CA, "--ssl-cert="+c.Cert, "--ssl-key="+c.Key, "--log-bin=log", "--server-id=1")
	run := func(name string, test func(t *testing.T)) {
		admin.Must(t, "set global read_only = 0")
		t.Run(name, test)
	}
	run("replicas are not written", func(t *testing.T) { testMySQLReplicas(t, at.Client, admin) }) // it needs a database without tables
	run("credentials", func(t *testing.T) { testMySQLCredentials(t, at.Client, admin, c) })
	run("privileges", func(t *testing.T) { testMySQLPrivileges(t, at.Client, admin) })
	run("operations", func(t *testing.T) { testMySQLOperations(t, at, admin) })
	run("abandoned writes are bounded", func(t *testing.T) { testMySQLAbandonedWrites(t, at.Client, admin) }) // it blocks all later writes
}

func testMySQLOperations(t *testing.T, at host.Place, admin dbtest.Query) {
	admin.Must(t, "create user plain identified by 'pw'; grant all on nines.* to plain")
	c := checkOperations(t, at, mysqlclient.New, wire.Config{User: "plain", Password: "pw", Options: options{"tx_isolation": "'READ-COMMITTED'"}})
	if got, err := c.Query(t.Context(), at, "select @@tx_isolation, 1 union select null, 2"); got != "READ-COMMITTED\t1\n\t2" {
		t.Errorf("query: %q, %v", got, err)
	}
	checkDemotion(t, at, mysqlclient.New, wire.Config{User: "plain", Password: "pw", Database: "nines"}, func() { admin.Must(t, "set global read_only = 1") })
	if _, err := do(t.Context(), c, at, write(1)); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("a write to a read-only server: %v, want a rejection", err)
	}
}

// The subtests share one server. The last two leave it without a primary.
func TestMongoDB(t *testing.T) {
	t.Parallel()
	at, c := host.Place{Name: "n1", Client: nodetest.Free(t)}, nodetest.NewCertificates(t, "127.0.0.1", "server")
	pem := filepath.Join(t.TempDir(), "server.pem")
	cert, err1 := os.ReadFile(c.Cert)
	key, err2 := os.ReadFile(c.Key)
	if err := errors.Join(err1, err2, os.WriteFile(pem, append(cert, key...), 0o600)); err != nil {
		t.Fatal(err)
	}
	admin := dbtest.MongoDB(t, at.Client, "--setParameter", "enableTestCommands=1",
		"--tlsMode=allowTLS", "--tlsCAFile="+c.CA, "--tlsCertificateKeyFile="+pem, "--tlsAllowConnectionsWithoutCertificates")
	t.Run("connection strings", func(t *testing.T) { testMongoDBConnectionStrings(t, at.Client, admin, c) })
	t.Run("operations", func(t *testing.T) { testMongoDBOperations(t, at, admin) })
	t.Run("omitted member", func(t *testing.T) { testMongoDBOmittedMember(t, at.Client, admin) })
}

func testMongoDBOperations(t *testing.T, at host.Place, admin dbtest.Query) {
	c := checkOperations(t, at, mongoclient.New, wire.Config{Options: options{"w": "majority", "readConcernLevel": "linearizable"}})
	if got, err := c.Query(t.Context(), at, `{"count": "kv", "$db": "nines"}`); !strings.Contains(got, `"n":6`) {
		t.Errorf("query: %q, %v", got, err)
	}

	// Each failure is injected once, so an unwanted retry by the client would succeed and fail the test.
	for i, f := range []struct {
		failure  string
		rejected bool
	}{
		{`"errorCode": 10107`, true},
		{`"errorCode": 189`, false},
		{`"writeConcernError": {"code": 10107, "errmsg": "not primary"}`, false},
		{`"closeConnection": true`, false},
		{`"errorCode": 462, "errorLabels": ["SystemOverloadedError", "RetryableError"]`, false},
	} {
		for _, op := range []bench.Op{write(uint64(i + 1)), {Kind: bench.CAS, Key: 2, Arg: uint64(i + 1)}} {
			admin.Must(t, `{"configureFailPoint": "failCommand", "mode": {"times": 1}, "data": {"failCommands": ["update", "findAndModify"], `+f.failure+`}}`)
			if _, err := do(t.Context(), c, at, op); err == nil || errors.Is(err, bench.ErrRejected) != f.rejected {
				t.Errorf("%v with %s: %v; want rejected: %v", op.Kind, f.failure, err, f.rejected)
			}
			time.Sleep(30 * time.Millisecond) // the interval at which a pool restarts its client
			if _, err := do(t.Context(), c, at, op); err != nil {
				t.Errorf("%v after %s: %v", op.Kind, f.failure, err)
			}
		}
	}

	for i, f := range []struct {
		code, text string
		aborted    bool
	}{{"112", "WriteConflict", true}, {"10107", "NotWritablePrimary", false}} {
		admin.Must(t, `{"configureFailPoint": "failCommand", "mode": {"times": 1}, "data": {"failCommands": ["commitTransaction"], "errorCode": `+f.code+`}}`)
		_, err := do(t.Context(), c, at, bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.Add, Key: 60 + uint64(i), Arg: 1}}}})
		if err == nil || errors.Is(err, bench.ErrRejected) != f.aborted || !strings.Contains(err.Error(), f.text) {
			t.Errorf("a commit that fails with %s: %v; want aborted: %t", f.text, err, f.aborted)
		}
	}

	checkDemotion(t, at, mongoclient.New, wire.Config{}, func() { admin.Must(t, `{"replSetStepDown": 3600, "force": true}`) })
	rows := 0
	if err := c.(replicaScanner).ScanReplica(t.Context(), at, prefix, func(string, []byte) { rows++ }); err != nil || rows == 0 {
		t.Errorf("the secondary has %d rows: %v", rows, err)
	}
	if got, err := c.Query(t.Context(), at, `{"count": "kv", "$db": "nines"}`); err != nil {
		t.Errorf("a query to the secondary: %q, %v", got, err)
	}
}

type replicaScanner interface {
	ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error
}
