//go:build unix

package cmd

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/dbtest"
)

// useAsGuest runs a watch, a run and a cleanup with the credentials.
func useAsGuest(t *testing.T, system, endpoints string, credentials ...string) {
	t.Helper()
	file := credentialsFile(t, credentials...)
	wantServed(t, system, endpoints, file)
	if _, errs, code := nines(t, "cleanup", system, "--endpoints", endpoints, "--credentials", file); code != exit.OK {
		t.Errorf("cleanup: exit code %d: %s", code, errs)
	}
}

// wantNoDenial checks a server's log for a pattern. It then has the server deny a request, which the log must show.
func wantNoDenial(t *testing.T, log, pattern string, provoke func()) {
	t.Helper()
	denial := regexp.MustCompile(".*(?:" + pattern + ").*")
	find := func() []string {
		text, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		return denial.FindAllString(string(text), 10)
	}
	if found := find(); len(found) > 0 {
		t.Errorf("the server has denied requests:\n%s", strings.Join(found, "\n"))
	}
	provoke()
	clitest.Await(t, "a denial in the log", func() bool { return len(find()) > 0 })
}

func TestDocumentedPrivilegesOfPostgreSQL(t *testing.T) {
	clitest.Slow(t)
	dir := t.TempDir()
	s := standalonePostgreSQLWith(t, "-c", "logging_collector=on", "-c", "log_directory="+dir, "-c", "log_filename=log")
	s.do(t, "create user guest; grant create on schema public to guest")
	useAsGuest(t, "postgresql", "postgresql://guest@"+s.address+"/shop", "PGPASSWORD=madeup")
	wantNoDenial(t, filepath.Join(dir, "log"), "ERROR|permission denied", func() {
		_, _ = s.try("set role guest; select * from pg_authid")
	})
}

func TestDocumentedPrivilegesOfMySQL(t *testing.T) {
	clitest.Slow(t)
	s := standaloneMySQL(t)
	s.do(t, "create user guest identified by 'madeup'; grant create, drop, select, insert, update on shop.* to guest")
	s.do(t, "set global userstat = 1")
	useAsGuest(t, "mysql", "mysql://guest@"+s.address+"/shop", "MYSQL_PWD=madeup")
	if denied := s.do(t, "select access_denied + denied_connections from information_schema.user_statistics where user = 'guest'"); denied != "0" {
		t.Errorf("the server has denied %q requests", denied)
	}
}

func TestDocumentedPrivilegesOfMongoDB(t *testing.T) {
	clitest.Slow(t)
	s, dir := newStandalone(t, "mongodb"), t.TempDir()
	key, log := filepath.Join(dir, "key"), filepath.Join(dir, "log")
	if err := os.WriteFile(key, []byte("madeupkey"), 0o600); err != nil {
		t.Fatal(err)
	}
	// Without credentials, a local client may only form the replica set and create the first user.
	s.query = dbtest.MongoDB(t, s.address, "--keyFile", key, "--logpath", log)
	s.do(t, `{"createUser": "admin", "pwd": "madeup", "roles": ["root"]}`)
	dbtest.MongoDBClient(t, "admin:madeup@"+s.address).Must(t, `{"createUser": "guest", "pwd": "madeup", "roles": ["readWrite"], "$db": "shop"}`)
	useAsGuest(t, "mongodb", "mongodb://guest@"+s.address+"/shop?replicaSet=rs", "NINES_MONGODB_PASSWORD=madeup")
	wantNoDenial(t, log, "not authorized|requires authentication", func() {
		other := "mongodb://guest@" + s.address + "/other?replicaSet=rs&authSource=shop"
		nines(t, "cleanup", "mongodb", "--endpoints", other, "--credentials", credentialsFile(t, "NINES_MONGODB_PASSWORD=madeup"))
	})
}

func TestDocumentedPrivilegesOfEtcd(t *testing.T) {
	clitest.Slow(t)
	log := filepath.Join(t.TempDir(), "log")
	s := standaloneEtcd(t, "--logger", "zap", "--log-outputs", log, "--bcrypt-cost", "4")
	for _, command := range []string{
		"user add root:madeup", "user grant-role root root", "user add guest:madeup", "role add guest",
		"role grant-permission guest --prefix readwrite nines/", "user grant-role guest guest", "auth enable",
	} {
		s.do(t, strings.Fields(command)...)
	}
	useAsGuest(t, "etcd", s.endpoints, "ETCDCTL_USER=guest:madeup")
	wantNoDenial(t, log, "permission denied|user name is empty", func() {
		_, _ = s.try("--user", "guest:madeup", "put", "other", "1")
	})
}
