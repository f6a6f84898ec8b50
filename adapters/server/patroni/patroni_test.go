package patroni_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/patroni"
	"nines/testbed/support/golden"
)

// settings returns the default settings with some changes.
func settings(changes string) map[string]string {
	s := map[string]string{"replication": "asynchronous", "ttl": "30s", "loop_wait": "10s", "retry_timeout": "10s",
		"reads": "primary", "route": "hosts", "pool": "10", "connect_timeout": "0s", "pool_timeout": "0s"}
	for c := range strings.FieldsSeq(changes) {
		name, value, _ := strings.Cut(c, "=")
		s[name] = value
	}
	return s
}

func TestParse(t *testing.T) {
	messages := golden.Open(t)
	for changes, valid := range map[string]bool{
		"": true,
		"replication=synchronous reads=any route=pgbouncer pool=60 connect_timeout=2s postgresql=16": true,
		"ttl=20s loop_wait=5s retry_timeout=5s":                                                      true,
		"replication=quorum":                                                                         false,
		"reads=standby":                                                                              false,
		"ttl=15s":                                                                                    false,
		"loop_wait=500ms":                                                                            false,
		"retry_timeout=10":                                                                           false,
		"connect_timeout=-1s":                                                                        false,
		"ttl=20s":                                                                                    false,
		"pool=0":                                                                                     false,
		"pool=many":                                                                                  false,
		"route=haproxi":                                                                              false,
		"postgresql=new":                                                                             false,
		"postgresql=15x":                                                                             false,
		"postgresql=/opt/new/bin":                                                                    true,
		"postgresql=9.6":                                                                             true,
	} {
		_, err := patroni.Parse(settings(changes))
		if !valid {
			messages.Error(t, changes, err)
		} else if err != nil {
			t.Errorf("%s: %v", changes, err)
		}
	}
}

var places = []host.Place{{Name: "a", Client: "10.0.0.1", Peer: "10.0.0.1", Dir: "/d/a"}, {Name: "b", Client: "10.0.0.2", Peer: "10.0.0.2", Dir: "/d/b"}}

// etcd survives a graceful stop, and Patroni's configuration follows the settings.
func TestProcesses(t *testing.T) {
	c, err := patroni.Parse(settings("ttl=40s replication=synchronous"))
	if err != nil {
		t.Fatal(err)
	}
	c.Programs = patroni.Programs{Patroni: "/usr/bin/patroni", Etcd: "/usr/bin/etcd", Postgres: "/pg/bin"}
	all := c.Processes(1, places, &host.World{})
	if len(all) != 2 || !all[0].Stays || all[1].Stays || all[0].Argv[0] != "/usr/bin/etcd" {
		t.Fatalf("%+v", all)
	}
	var file struct {
		Name  string
		Etcd3 struct{ Hosts []string }
		Boot  struct {
			DCS struct {
				TTL  int
				Sync bool `json:"synchronous_mode"`
			}
		} `json:"bootstrap"`
		PostgreSQL struct {
			Listen string
			Data   string `json:"data_dir"`
		}
	}
	if err := json.Unmarshal([]byte(all[1].Files["patroni.yml"]), &file); err != nil {
		t.Fatal(err)
	}
	if file.Name != "b" || strings.Join(file.Etcd3.Hosts, " ") != "10.0.0.1:2379 10.0.0.2:2379" || file.Boot.DCS.TTL != 40 ||
		!file.Boot.DCS.Sync || file.PostgreSQL.Listen != "10.0.0.2:5432" || file.PostgreSQL.Data != "/d/b/postgresql" {
		t.Errorf("%+v", file)
	}
}

// PgBouncer connects through HAProxy, which checks every Patroni.
func TestProxies(t *testing.T) {
	c := patroni.Config{HAProxy: "haproxy", PgBouncer: "pgbouncer"}
	got := c.Proxies(places, [2]string{"127.0.0.1:1", "127.0.0.1:2"})
	if len(got) != 2 || got[1].At != "127.0.0.1:2" {
		t.Fatalf("%+v", got)
	}
	for i, want := range [][]string{
		{"bind 127.0.0.1:1\n", "server a 10.0.0.1:5432 maxconn 100 check addr 10.0.0.1 port 8008\n", "server b "},
		{"host=127.0.0.1 port=1 user=postgres\n", "listen_port = 2\n"},
	} {
		for _, text := range got[i].Files {
			for _, w := range want {
				if !strings.Contains(text, w) {
					t.Errorf("%s has no %q", text, w)
				}
			}
		}
	}
}

// writeBinaries creates executables that print a version.
func writeBinaries(t *testing.T, dir, says string, names ...string) string {
	t.Helper()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\necho '"+says+"'\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

var postgres = []string{"postgres", "initdb", "psql", "pg_basebackup", "pg_rewind"}

// find calls Find with some settings changed.
func find(t *testing.T, changes string) (patroni.Programs, error) {
	t.Helper()
	c, err := patroni.Parse(settings(changes))
	if err != nil {
		t.Fatal(err)
	}
	return c.Find()
}

// Find names all missing binaries and their packages at once, and can select a release.
func TestFind(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("PATH", bin)
	_, err := find(t, "route=nodes postgresql=7")
	for _, want := range []string{"patroni", "postgres 7", "etcd", "postgresql-7", "etcd-server", "apt-get install"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: want %q", err, want)
		}
	}
	writeBinaries(t, bin, "postgres (PostgreSQL) 77.6", append(postgres, "patroni", "etcd", "unshare")...)
	for changes, want := range map[string]bool{"": true, "postgresql=77": true, "postgresql=77.6": true, "postgresql=7": false, "postgresql=77.5": false} {
		if p, err := find(t, changes); (err == nil) != want || want && (p.Postgres != bin || p.Patroni != filepath.Join(bin, "patroni")) {
			t.Errorf("%q: %+v, %v", changes, p, err)
		}
	}
}

// Binaries outside the PATH can be given by directory or path. The error for a missing one names its
// setting.
func TestNamed(t *testing.T) {
	t.Setenv("PATH", writeBinaries(t, t.TempDir(), "", "unshare"))
	other := t.TempDir()
	bin := writeBinaries(t, filepath.Join(other, "bin"), "postgres (PostgreSQL) 19beta1", postgres...)
	writeBinaries(t, other, "", "patroni", "etcd")
	for _, pgDir := range []string{other, bin} {
		p, err := find(t, "binary="+other+" etcd="+other+"/etcd postgresql="+pgDir)
		if err != nil || p.Postgres != bin || p.Patroni != filepath.Join(other, "patroni") || p.Etcd != filepath.Join(other, "etcd") {
			t.Errorf("%s: %+v, %v", pgDir, p, err)
		}
	}
	_, err := find(t, "binary=/no/patroni etcd="+bin+" postgresql=/no/such")
	for _, want := range []string{"binary: ", "/no/patroni", "etcd: ", bin + "/etcd", "postgresql: /no/such", "postgres, initdb"} {
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "apt-get") {
			t.Errorf("%v: want %q", err, want)
		}
	}
	golden.Open(t).Error(t, "missing binaries", err)
	set := settings("binary=" + other + " etcd=" + other + " postgresql=" + other)
	if _, err := patroni.Settle(set); err != nil || set["postgresql"] != "19beta1" {
		t.Errorf("version %q, %v", set["postgresql"], err)
	}
}
