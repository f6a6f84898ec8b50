package mysqlclient

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire"
)

// Without GTIDs, nothing shows an ordinary user that a MySQL server has no source.
func TestRoleWithoutGTIDsIsUnknown(t *testing.T) {
	p := mockPool(t, answers{"version()": "8.0.36", "global variables": "gtid_mode\tOFF", "grants": "GRANT USAGE", "gtid_executed": "0\t"})
	if role, err := p.Role(t.Context()); err != nil || role.Writable || role.Unknown == nil {
		t.Errorf("%+v (%v), want an unknown role", role, err)
	}
	if err := p.Create(t.Context(), "t"); err == nil { // the mock would fail the test
		t.Error("the table was created")
	}
}

// Galera applies a write to any node on the node that replicates too.
func TestGaleraClusterThatReplicatesHasNoPrimary(t *testing.T) {
	node := func(id, appliers string) (*pool, answers) {
		a := answers{
			"version()": "10.11.7-MariaDB", "global variables": "version\t10.11.7-MariaDB\nwsrep_on\tON", "grants": "GRANT USAGE",
			"wsrep_ready": "wsrep_ready\tON", "Slaves_running": "Slaves_running\t" + appliers,
		}
		p := mockPool(t, a)
		a["@@read_only"] = "0\t0\t" + id
		return p, a
	}
	replica, state := node("a", "1")
	other, _ := node("b", "0")
	other.guard = replica.guard
	want := func(writable bool, pools ...*pool) {
		t.Helper()
		for i, p := range pools {
			if role, err := p.Role(t.Context()); err != nil || role.Writable != writable || role.ServerID != "" {
				t.Errorf("node %d: %+v (%v), want writable %t", i, role, err, writable)
			}
		}
	}
	want(false, replica, other)
	state["Slaves_running"] = "Slaves_running\t0"
	want(true, replica, other)
}

func TestAddressIsThatOfTheMySQLCommand(t *testing.T) {
	home := t.TempDir()
	for name, text := range map[string]string{".my.cnf": "[mysqld]\nport=1\n!includedir " + home, "more.cnf": "[client]\nport = '3308' # comment\n"} {
		if err := os.WriteFile(filepath.Join(home, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		endpoint, variable string
		filePort           int
		want               string
	}{
		{"db", "MYSQL_TCP_PORT=3307", 0, "db:3307"},
		{"mysql://app@db/shop", "MYSQL_TCP_PORT=3307", 0, "db:3307"},
		{"mysql://app@db:3306/shop", "MYSQL_TCP_PORT=3307", 0, "db:3306"},
		{"db:3306", "MYSQL_TCP_PORT=3307", 0, "db:3306"},
		{"db", "MYSQL_TCP_PORT=3307", 4000, "db:4000"},
		{"db", "MYSQL_TCP_PORT=x", 0, "want a port number"},
		{"localhost", "MYSQL_UNIX_PORT=/run/other.sock", 0, "USER@unix(/run/other.sock)/DATABASE"},
		{"db", "HOME=" + home, 0, "as in db:3308"},
		{"db:3306", "HOME=" + home, 0, "db:3306"},
	} {
		site, err := endpoints.Parse(c.endpoint)
		if err != nil {
			t.Fatal(err)
		}
		name, value, _ := strings.Cut(c.variable, "=")
		config := wire.Config{Port: c.filePort, Existing: &wire.Existing{Getenv: func(n string) string { return map[string]string{name: value}[n] }}}
		cfg, err := parse(site.Places()[0].ConnString, config)
		if err != nil {
			t.Fatal(err)
		}
		got, err := addressOf(site.Places()[0], cfg, config)
		if got != c.want && (err == nil || !strings.HasSuffix(err.Error(), c.want)) {
			t.Errorf("%s with %s: %s (%v), want %s", c.endpoint, c.variable, got, err, c.want)
		}
	}
}
