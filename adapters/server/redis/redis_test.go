package redis_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/redis"
	"nines/testbed/support/golden"
	"nines/testbed/support/nodetest"
)

func TestParse(t *testing.T) {
	messages := golden.Open(t)
	good := map[string]string{"wait": "0", "min-replicas": "0", "down-after": "30s", "append-only": "no", "route": "nodes"}
	for change, valid := range map[string]bool{
		"":                             true,
		"wait=1":                       true,
		"wait=2":                       false,
		"wait=":                        false,
		"min-replicas=-1":              false,
		"down-after=500ms":             true,
		"down-after=5":                 false,
		"down-after=0s":                false,
		"route=hosts":                  true,
		"route=haproxy":                true,
		"route=pgbouncer":              false,
		"append-only=always":           true,
		"append-only=everysec":         true,
		"append-only=sometimes":        false,
		"append-only=EVERYSEC":         false,
		"min-replicas=1 wait=1":        true,
		"down-after=1h append-only=no": true,
	} {
		settings := make(map[string]string)
		maps.Copy(settings, good)
		for s := range strings.FieldsSeq(change) {
			name, value, _ := strings.Cut(s, "=")
			settings[name] = value
		}
		_, err := redis.Parse(settings)
		if !valid {
			messages.Error(t, change, err)
		} else if err != nil {
			t.Errorf("%s: %v", change, err)
		}
	}
}

// The first node is the master, and every Sentinel knows all nodes.
func TestProcesses(t *testing.T) {
	places := []host.Place{{Name: "a", Client: "10.0.0.1"}, {Name: "b", Client: "10.0.0.2"}, {Name: "c", Client: "10.0.0.3"}}
	c := redis.Config{Binary: "redis-server", DownAfter: 5 * time.Second, AppendOnly: redis.Always, MinReplicas: 1}
	for self, want := range [][]string{
		{"bind 10.0.0.1\nport 6379", "appendonly yes\nappendfsync always", "min-replicas-to-write 1"},
		{"bind 10.0.0.2\nport 6379", "replicaof 10.0.0.1 6379"},
		{"replicaof 10.0.0.1 6379"},
	} {
		files := c.Processes(self, places, nil)[0].Files
		server, sentinel := files["redis.first"], files["sentinel.first"]
		for _, line := range want {
			if !strings.Contains(server, line) {
				t.Errorf("the server of node %d has no %q:\n%s", self, line, server)
			}
		}
		if self == 0 && strings.Contains(server, "replicaof") {
			t.Errorf("the first node is a replica:\n%s", server)
		}
		for text, n := range map[string]int{
			"sentinel monitor mymaster 10.0.0.1 6379 2\n": 1, "down-after-milliseconds mymaster 5000\n": 1, "known-replica ": 2, "known-sentinel ": 2,
		} {
			if got := strings.Count(sentinel, text); got != n {
				t.Errorf("the Sentinel of node %d has %q %d times, want %d:\n%s", self, text, got, n, sentinel)
			}
		}
	}
}

// VALKEYCLI_AUTH takes precedence over REDISCLI_AUTH.
func TestAsValkey(t *testing.T) {
	for set, want := range map[string]string{"": "", "REDISCLI_AUTH": "a", "VALKEYCLI_AUTH": "b", "REDISCLI_AUTH VALKEYCLI_AUTH": "b"} {
		get := func(name string) string {
			if strings.Contains(set, name) {
				return map[string]string{"REDISCLI_AUTH": "a", "VALKEYCLI_AUTH": "b"}[name]
			}
			return ""
		}
		if a, err := redis.ParseAccess(redis.AsValkey(get), false); err != nil || a.Password != want {
			t.Errorf("with %q: %q, %v", set, a.Password, err)
		}
	}
}

func TestCertificatesWithoutTLS(t *testing.T) {
	c := nodetest.NewCertificates(t, "127.0.0.1", "nines")
	env := map[string]string{"REDISCLI_AUTH": "secret", "NINES_REDIS_CACERT": c.CA, "NINES_REDIS_CERT": c.Cert, "NINES_REDIS_KEY": c.Key}
	_, err := redis.ParseAccess(func(name string) string { return env[name] }, false)
	golden.Open(t).Error(t, "plain endpoints", err)
	if strings.Contains(fmt.Sprint(err), "secret") {
		t.Errorf("the error has the password: %v", err)
	}
}

func TestServerSeesItsModules(t *testing.T) {
	w := host.World{Overrides: map[string]host.Override{"redis": {Config: "loadmodule \"/tmp/lib/own.so\" 1\n"}}}
	server := redis.Config{}.Processes(0, []host.Place{{Name: "a", Client: "10.0.0.1"}}, &w)[1]
	if got := strings.Join(server.Reads, " "); got != "/tmp/lib/own.so" {
		t.Errorf("the server reads %q", got)
	}
}
