//go:build unix

// Package dbtest starts MariaDB, MySQL, MongoDB and RabbitMQ servers on loopback, for tests.
package dbtest

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// A Query sends a statement to a server through a client that is independent of nines.
type Query func(statement string) (string, error)

// Must returns the result of a statement, and fails the test on an error.
func (q Query) Must(t testing.TB, statement string) string {
	t.Helper()
	out, err := q(statement)
	if err != nil {
		t.Fatalf("%s: %v: %s", statement, err, out)
	}
	return out
}

// Await waits until the result of a statement contains want.
func (q Query) Await(t testing.TB, statement, want string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		out, err := q(statement)
		if err == nil && strings.Contains(out, want) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s: %s, %v; want %s", statement, out, err, want)
		}
	}
}

// MariaDB starts a server with a database shop and a user app, who has all privileges and no password.
func MariaDB(t testing.TB, address string, args ...string) Query {
	t.Helper()
	return mariaDB(t, address, `mariadb-install-db --no-defaults --datadir="$PWD/data" --skip-test-db --skip-name-resolve --innodb-log-file-size=4M --innodb-flush-method=nosync
printf '%s\n' 'set sql_log_bin = 0;' 'create database shop;' 'create user app;' 'grant all on *.* to app with grant option;' >init.sql`, args)
}

// RestartMariaDB shuts a server of [MariaDB] down, and starts it with the same data and these arguments.
func RestartMariaDB(t testing.TB, address string, q Query, args ...string) {
	t.Helper()
	data, pid, _ := strings.Cut(q.Must(t, "select @@datadir, @@pid_file"), "\t")
	q.Must(t, "shutdown")
	awaitRemoval(t, pid)
	mariaDB(t, address, fmt.Sprintf("ln -s '%s' data; echo 'do 1;' >init.sql", data), args)
}

// awaitRemoval waits until a server has removed its PID file, which is the last step of its shutdown.
func awaitRemoval(t testing.TB, file string) {
	t.Helper()
	Query(func(string) (string, error) {
		_, err := os.Stat(file)
		return fmt.Sprint(err), nil
	}).Await(t, file, "no such file")
}

// mariaDB starts a server after a script that provides the directory data and the file init.sql.
func mariaDB(t testing.TB, address, prepare string, args []string) Query {
	t.Helper()
	ip, port, _ := net.SplitHostPort(address)
	client := testenv.Program(t, "mariadb")
	script := "set -e\n" + prepare + `
exec "$0" --no-defaults --user="$(id -un)" --datadir="$(realpath data)" --socket=s.sock --init-file="$PWD/init.sql" --skip-name-resolve \
	--innodb-log-file-size=4M --innodb-buffer-pool-size=16M --innodb-flush-log-at-trx-commit=0 "$@"`
	nodetest.Serve(t, address, append([]string{"sh", "-c", script, testenv.Program(t, "mariadbd"), "--bind-address=" + ip, "--port=" + port}, args...)...)
	q := Query(func(statement string) (string, error) {
		out, err := exec.Command(client, "--no-defaults", "-BN", "-h", ip, "-P", port, "-u", "app", "shop", "-e", statement).CombinedOutput()
		return strings.TrimSpace(string(out)), err
	})
	q.Await(t, "select 1", "1")
	return q
}

// RabbitMQ starts a server with the user guest, whose password is guest. The statements are arguments of
// rabbitmqctl.
func RabbitMQ(t testing.TB, address string) Query {
	t.Helper()
	server, control, home := testenv.Program(t, "rabbitmq-server"), testenv.Program(t, "rabbitmqctl"), t.TempDir()
	_, epmd, _ := net.SplitHostPort(nodetest.Free(t))
	_, peers, _ := net.SplitHostPort(nodetest.Free(t))
	env := []string{
		"env", "HOME=" + home, "LANG=C.UTF-8", "ERL_EPMD_PORT=" + epmd, "ERL_EPMD_ADDRESS=127.0.0.1", "RABBITMQ_NODENAME=rabbit@localhost", "RABBITMQ_DIST_PORT=" + peers,
		"RABBITMQ_CTL_ERL_ARGS=-dist_listen false", "RABBITMQ_CONFIG_FILE=" + home + "/rabbitmq.conf", "RABBITMQ_ENABLED_PLUGINS_FILE=" + home + "/plugins",
		"RABBITMQ_MNESIA_BASE=" + home + "/data", "RABBITMQ_LOG_BASE=" + home,
	}
	// The server is a tree of processes, which all end with their PID namespace.
	namespace := strings.Fields("unshare --user --map-current-user --pid --mount-proc --fork --kill-child")
	const script = `printf '%s\n' "listeners.tcp.1 = $1" "loopback_users = none" "distribution.listener.interface = 127.0.0.1" >"$RABBITMQ_CONFIG_FILE"
epmd & until epmd -names; do sleep 0.1; done
exec "$0"`
	nodetest.Serve(t, address, slices.Concat(env, namespace, []string{"sh", "-c", script, server, address})...)
	return func(statement string) (string, error) {
		out, err := exec.Command(env[0], slices.Concat(env[1:], []string{control, "-q"}, strings.Fields(statement))...).CombinedOutput()
		return strings.TrimSpace(string(out)), err
	}
}

// MongoDB starts the only member of a replica set rs. The statements are commands as JSON, whose field $db
// names a database other than admin.
func MongoDB(t testing.TB, address string, args ...string) Query {
	t.Helper()
	serveMongoDB(t, address, t.TempDir(), append(args, "--replSet", "rs")...)
	q := MongoDBClient(t, address)
	q.Must(t, fmt.Sprintf(`{"replSetInitiate": {"_id": "rs", "members": [{"_id": 0, "host": %q}]}}`, address))
	q.Await(t, `{"hello": 1}`, `"isWritablePrimary":true`)
	return q
}

// RestartMongoDBStandalone shuts a server of [MongoDB] down, and starts it with the same data and no replica set.
func RestartMongoDBStandalone(t testing.TB, address string, q Query) {
	t.Helper()
	data := regexp.MustCompile(`"dbPath":"([^"]+)"`).FindStringSubmatch(q.Must(t, `{"getCmdLineOpts": 1}`))[1]
	pid, err := strconv.Atoi(regexp.MustCompile(`"pid":(\d+)`).FindStringSubmatch(q.Must(t, `{"serverStatus": 1}`))[1])
	if err != nil {
		t.Fatal(err)
	}
	_, _ = q(`{"shutdown": 1, "force": true, "timeoutSecs": 0}`) // the server closes the connection instead of responding
	// Until the process has exited, it may hold the port or the lock on its data, and its successor would fail.
	Query(func(string) (string, error) { return fmt.Sprint(syscall.Kill(pid, 0)), nil }).Await(t, "the exit of mongod", syscall.ESRCH.Error())
	serveMongoDB(t, address, data)
}

func serveMongoDB(t testing.TB, address, data string, args ...string) {
	t.Helper()
	ip, port, _ := net.SplitHostPort(address)
	nodetest.Serve(t, address, append([]string{
		testenv.Program(t, "mongod"), "--bind_ip", ip, "--port", port, "--dbpath", data, "--nounixsocket", "--quiet", "--wiredTigerCacheSizeGB", "0.25",
	}, args...)...)
}

// MongoDBClient connects to one mongod or mongos. The address may begin with USER:PASSWORD@.
func MongoDBClient(t testing.TB, address string) Query {
	t.Helper()
	client, err := mongo.Connect(options.Client().ApplyURI("mongodb://" + address).SetDirect(true))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Disconnect(t.Context()) }) // the context has ended, so this only closes the connections
	return func(statement string) (string, error) {
		var command bson.D
		if err := bson.UnmarshalExtJSON([]byte(statement), false, &command); err != nil {
			return "", err
		}
		db := "admin"
		if i := slices.IndexFunc(command, func(e bson.E) bool { return e.Key == "$db" }); i >= 0 {
			db = fmt.Sprint(command[i].Value)
			command = slices.Delete(command, i, i+1)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var result bson.D
		if err := client.Database(db).RunCommand(ctx, command).Decode(&result); err != nil {
			return "", err
		}
		result = slices.DeleteFunc(result, func(e bson.E) bool { return e.Key == "$clusterTime" || e.Key == "operationTime" })
		text, err := bson.MarshalExtJSON(result, false, false)
		return string(text), err
	}
}

// NATS starts a server with JetStream and one account. account is the options of that account, and server is
// further options of JetStream. Clients without credentials are the user app, which the account must define.
func NATS(t testing.TB, address, account, server string) {
	t.Helper()
	config := filepath.Join(t.TempDir(), "nats.conf")
	text := fmt.Sprintf("listen: %q\nno_auth_user: app\njetstream {store_dir: data, %s}\naccounts {A {%s}}\n", address, server, account)
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	nodetest.Serve(t, address, testenv.Program(t, "nats-server"), "--config", config)
}
