package patroni_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/patroni"
	"nines/adapters/server/pgpool"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// dump returns the output of pg_dump, without the tokens that differ on every run.
func dump(t *testing.T, programs, address string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), filepath.Join(programs, "pg_dump"), "-h", address, "-U", patroni.User, "postgres").Output()
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.DeleteFunc(strings.Split(string(out), "\n"), func(l string) bool { return strings.HasPrefix(l, `\restrict`) || strings.HasPrefix(l, `\unrestrict`) })
	return strings.Join(lines, "\n")
}

// An existing PostgreSQL cluster serves the clients of every node, also after a switchover, and its data
// is unchanged afterwards. Patroni is slow to start, so the test also covers asynchronous replication and
// the route hosts. It cannot be parallel, because a process has one sandbox network.
func TestExistingCluster(t *testing.T) {
	cfg := config(t, route.Hosts)
	cfg.Replication = patroni.Asynchronous
	places := nodetest.Sandbox(t, "n1", "n2", "n3")
	theirs := startAt(t, places, cfg)
	wantStandbysStreaming(t, places) // otherwise an early crash would lose all writes
	old := nodetest.Leader(t, theirs, theirs.Nodes(), "")
	site := nodetest.There(t, places, pgpool.DefaultPort)
	at := func(node string) string { return places.Places()[slices.Index(theirs.Nodes(), node)].Client }
	if _, err := livetest.Definite(t, livetest.Once(t, theirs.Front()))(old, bench.Op{Kind: bench.Write, Key: 7, Arg: 70}); err != nil {
		t.Fatalf("a write of the application: %v", err)
	}
	before := dump(t, cfg.Postgres, at(old))

	get := func(name string) string {
		return map[string]string{"PGUSER": patroni.User, "PGDATABASE": "postgres"}[name]
	}
	s := patroni.NewThere(patroni.Config{Reads: patroni.OfPrimary}, get)
	joined, err := server.Join(s, 50*time.Millisecond)(host.World{Nodes: site.Names(), Site: site, Keys: "nines/TEST/"})
	if err != nil {
		t.Fatal(err)
	}
	once := livetest.Once(t, joined)
	ask := livetest.Definite(t, once)
	livetest.AwaitSameLeader(t, joined.(bench.Inspector), theirs, site.Names())
	nodetest.Transactions(t, site.Names(), ask) // creates the table
	nodetest.Registers(t, site.Names(), ask)
	nodetest.Replicas(t, joined.(*server.Running), site.Names(), 3, 5)
	if err := theirs.Stop(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	next := nodetest.Leader(t, joined.(bench.Inspector), site.Names(), old)
	livetest.AwaitRejection(t, once, old)
	for _, n := range site.Names() {
		if n == old {
			continue
		}
		if _, err := ask(n, bench.Op{Kind: bench.Write, Key: 9, Arg: 9}); err != nil {
			t.Errorf("a write through %s, after %s replaced %s as the primary: %v", n, next, old, err)
		}
	}
	wantApplicationServed(t, theirs, next, 70)
	if !strings.Contains(dump(t, cfg.Postgres, at(next)), "nines_test") {
		t.Error("no table was created, so the cleanup check would prove nothing")
	}
	if err := joined.Close(); err != nil {
		t.Error(err)
	}
	if after := dump(t, cfg.Postgres, at(next)); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

// startSecured starts a PostgreSQL that requires TLS and a password, with a user who may create tables
// only in one schema.
func startSecured(t *testing.T) (at string, c nodetest.Certificates) {
	t.Helper()
	bin := config(t, route.Nodes).Postgres
	at, c = nodetest.Free(t), nodetest.NewCertificates(t, "127.0.0.1", "nines")
	_, port, _ := strings.Cut(at, ":")
	script := fmt.Sprintf(`set -e; cd %[1]s; echo secret > pw
%[2]s/initdb -D data -U postgres -A scram-sha-256 --pwfile=pw -E UTF8 --locale=C -N
echo "hostssl all all all scram-sha-256" > data/pg_hba.conf
printf "create role poor login password 'secret'\ncreate schema own authorization poor\n" | %[2]s/postgres --single -D data postgres
exec %[2]s/postgres -D data -h 127.0.0.1 -p %[3]s -k '' -c ssl=on -c ssl_cert_file=%[4]s -c ssl_key_file=%[5]s`, t.TempDir(), bin, port, c.Cert, c.Key)
	nodetest.Serve(t, at, host.AsUser("sh", "-c", script)...)
	return at, c
}

// Credentials come from libpq's files, and errors say what is missing without revealing the password.
func TestSecured(t *testing.T) {
	at, c := startSecured(t)
	_, port, _ := strings.Cut(at, ":")
	dir := t.TempDir()
	pass, service := filepath.Join(dir, "pass"), filepath.Join(dir, "service")
	if err := errors.Join(
		os.WriteFile(pass, []byte("127.0.0.1:"+port+":*:*:secret\n"), 0o600),
		os.WriteFile(service, []byte("[theirs]\nuser=postgres\npassword=secret\ndbname=postgres\nsslmode=verify-full\nsslrootcert="+c.CA+"\n"), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	for names, want := range map[string]string{
		"PGUSER=postgres PGPASSWORD=secret":                                                           "",
		"PGUSER=postgres PGPASSWORD=secret2":                                                          "password authentication failed",
		"PGUSER=postgres PGPASSFILE=" + pass + " PGSSLMODE=verify-ca PGSSLROOTCERT=" + c.CA:           "",
		"PGUSER=postgres PGPASSFILE=" + pass + " PGSSLMODE=verify-full PGSSLROOTCERT=" + c.Cert + "x": "no such file",
		"PGUSER=postgres PGPASSFILE=" + pass + " PGSSLMODE=disable":                                   "no encryption",
		"PGSERVICE=theirs PGSERVICEFILE=" + service:                                                   "",
		"PGUSER=poor PGDATABASE=postgres PGPASSWORD=secret PGOPTIONS=-csearch_path=own":               "",
		"PGUSER=poor PGDATABASE=postgres PGPASSWORD=secret":                                           "search_path=SCHEMA",
	} {
		known := make(map[string]string)
		for item := range strings.FieldsSeq(names) {
			name, value, _ := strings.Cut(item, "=")
			known[name] = value
		}
		err := tryWrite(t, patroni.NewThere(patroni.Config{}, func(name string) string { return known[name] }), at)
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret")) {
			t.Errorf("%s: %v, want %q", names, err, want)
		}
	}
}

// tryWrite writes a key and cleans up.
func tryWrite(t *testing.T, s *patroni.There, at string) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	defer s.Close()
	n1 := host.Place{Name: "n1", Client: at}
	session, err := s.Dial(ctx, n1, "nines/test/", 1)
	if err != nil {
		return err
	}
	for {
		_, err = session.Do(ctx, &bench.Op{Kind: bench.Write, Key: 1, Arg: 1, Size: 8})
		if err == nil || !strings.Contains(err.Error(), "starting up") || ctx.Err() != nil {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	left, cleaned := s.Clean(ctx, n1, "nines/test/")
	if err == nil && (cleaned != nil || len(left) > 0) {
		t.Errorf("left: %v, %v", left, cleaned)
	}
	return err
}
