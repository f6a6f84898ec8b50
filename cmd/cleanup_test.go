//go:build unix

package cmd

import (
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

// A standaloneCase is one product, and the commands that create and list data of its user.
type standaloneCase struct {
	start       func(*testing.T) *standalone
	plant, list []string
}

// TestStandaloneServers starts each product once, for all checks that can share a server.
func TestStandaloneServers(t *testing.T) {
	clitest.Slow(t)
	const similar = "nines/MEASUREMENTS/"
	for name, c := range map[string]standaloneCase{
		"etcd":  {func(t *testing.T) *standalone { return standaloneEtcd(t) }, []string{"put", similar + "cpu", "1"}, []string{"get", "", "--prefix"}},
		"redis": {func(t *testing.T) *standalone { return standaloneRedis(t) }, []string{"set", similar + "cpu", "1"}, []string{"keys", "*"}},
		"postgresql": {
			standalonePostgreSQL,
			[]string{"create table nines_measurements (key text); create table nines_observations as select 'cpu'::text as key, 1::bigint id, ''::bytea padding"},
			[]string{`\dt`},
		},
		"mysql": {
			standaloneMySQL,
			[]string{"create table nines_measurements (k varbinary(255) primary key, id bigint not null, data longblob not null)"},
			[]string{"show tables"},
		},
		"mongodb": {
			standaloneMongoDB,
			[]string{`{"insert": "nines_measurements", "documents": [{"_id": 1}], "$db": "shop"}`},
			[]string{`{"listCollections": 1, "nameOnly": true, "$db": "shop"}`},
		},
		"nats":      {start: standaloneNATS},
		"zookeeper": {start: standaloneZooKeeper},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := c.start(t)
			t.Run("cleanup", func(t *testing.T) { c.checkCleanup(t, s) })
			switch name {
			case "mysql":
				t.Run("refusals", func(t *testing.T) { checkMySQLRefusals(t, s) })
			case "postgresql":
				t.Run("refusals", func(t *testing.T) { checkPostgreSQLRefusals(t, s) })
				t.Run("connection strings", func(t *testing.T) { checkConnectionStrings(t, s) })
			}
		})
	}
}

// checkCleanup checks that a read-only watch stores nothing, and that cleanup removes the data of a killed
// watch but neither that of a running one nor the user's data with similar names.
func (c standaloneCase) checkCleanup(t *testing.T, s *standalone) {
	clitest.Await(t, "the server serves requests", func() bool { // ZooKeeper accepts connections long before
		_, _, code := nines(t, "cleanup", s.system, "--endpoints", s.endpoints, "--force", "--dry-run")
		return code == exit.OK
	})
	theirs := func() string { return "" }
	if c.plant != nil {
		s.do(t, c.plant...)
		theirs = func() string { return s.do(t, c.list...) }
	}
	before := theirs()
	watch := func(more ...string) *watchProcess {
		return startWatch(t, append([]string{s.system, "--endpoints", s.endpoints, "--rate", "20"}, more...)...)
	}
	writer := func() (p *watchProcess, id string) {
		p = watch()
		m := regexp.MustCompile(`nines/(\w+)/`).FindStringSubmatch(p.err.String())
		if m == nil {
			t.Fatal("the watch does not print the prefix of its keys")
		}
		written := regexp.MustCompile(`(?i)` + m[1] + `.*\b2\b`) // the number of keys
		p.await(t, "the watch has written its keys", func() bool {
			time.Sleep(100 * time.Millisecond) // each listing logs in
			return written.MatchString(s.stored(t))
		})
		return p, m[1]
	}
	reader := watch("--read-only")
	awaitCheckpoint(t, reader.dir)
	if stored := s.stored(t); stored != "" || theirs() != before {
		t.Errorf("a read-only watch has stored %q, want nothing; the user's data is %q, want %q", stored, theirs(), before)
	}
	reader.kill()

	killed, killedID := writer()
	killed.kill()
	running, runningID := writer()
	// The running watch writes ten times per second, but a busy machine can delay a server for a second or two.
	out, errs, code := nines(t, "cleanup", s.system, "--endpoints", s.endpoints, "--idle", "5s")
	want := regexp.MustCompile(`(?i)^.*` + runningID + `.*\n.*` + killedID + `.*\b2\b.*\n$`)
	if code != exit.OK || !want.MatchString(out) {
		t.Errorf("exit code %d, want output like %s:\n%s%s", code, want, out, errs)
	}
	if stored := strings.ToUpper(s.stored(t)); strings.Contains(stored, killedID) || !strings.Contains(stored, runningID) {
		t.Errorf("want only %s to remain: %s", runningID, stored)
	}
	running.signal(t, syscall.SIGHUP)
	clitest.WantCompleted(t, running.dir, running.wait(t), running.output())
	if stored := s.stored(t); stored != "" || theirs() != before {
		t.Errorf("%q is left after SIGHUP, want nothing; the user's data is %q, want %q", stored, theirs(), before)
	}
}
