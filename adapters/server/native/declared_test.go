package native_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/native"
	"nines/testbed/support/golden"
)

func rules(syntax string) *native.Rules {
	return &native.Rules{
		Syntax: syntax, Controlled: words("data_dir peers net.tls listen* p"), ControlledEnv: words("DB_*"),
		Allowed: words("listen_backlog library DB_THREADS"), Settings: map[string][]string{"timeout": {"election-timeout"}},
	}
}

func resolveDeclared(syntax string, o host.Override) (native.Result, error) {
	accept := func(map[string]string, map[string]host.Override) error { return nil }
	format := native.Declared([]string{"db"}, map[string]*native.Rules{"db": rules(syntax)}, accept)
	return format.Resolve(nil, overrides{"db": o})
}

func TestDeclared(t *testing.T) {
	for name, c := range map[string]struct {
		syntax           string
		in, want         host.Override
		ignored, timeout string
	}{
		"flags": {
			in:      host.Override{Args: words("--Data-Dir x -peers=a -p7 -P 8 --set peers=b --listen-backlog 9 --election-timeout=5")},
			want:    host.Override{Args: words("-P 8 --set peers=b --listen-backlog 9 --election-timeout=5")},
			ignored: "Data-Dir p", timeout: "5",
		},
		"variables": {
			in:      host.Override{Env: values{"DB_PEERS": "a", "DB_THREADS": "2", "HOME": "x", "AGENT": "collector:4317", "JAVA_HOME": "/opt/jdk"}},
			want:    host.Override{Env: values{"DB_THREADS": "2", "JAVA_HOME": "/opt/jdk"}},
			ignored: "AGENT DB_PEERS HOME",
		},
		"ini": {
			syntax: native.INI,
			in: host.Override{
				Config: "\ufeffpeers = a,\\\r\n  b\r\n; c \\\r[raft]\nelection_timeout = \"7\" # ms\nlibrary=/usr/lib/x.so\nnet.tls.key: k\n",
			},
			want:    host.Override{Config: "[raft]\nelection_timeout = \"7\" # ms\nlibrary=/usr/lib/x.so\n"},
			ignored: "net.tls.key peers", timeout: "7",
		},
		"arguments override the config": {
			syntax:  native.Directives,
			in:      host.Override{Config: "{election-timeout: 1, peers a: b}", Args: words("--election-timeout 2")},
			want:    host.Override{Config: "election-timeout 1\n", Args: words("--election-timeout 2")},
			ignored: "peers", timeout: "2",
		},
		"yaml": {
			syntax:  native.YAML,
			in:      host.Override{Config: "net: {TLS: {key: k}}\nnet.tls.mode: on\nsinks: [{to: \"db:5432\"}]\ncache: 1\n"},
			want:    host.Override{Config: "{\n  \"cache\": 1\n}\n"},
			ignored: "net.TLS.key net.tls.mode sinks",
		},
		"TLS goes with its certificate": {
			syntax:  native.INI,
			in:      host.Override{Config: "ssl = on\nssl_cert = /etc/a.pem\nlossless = on\n", Args: words("--require-ssl")},
			want:    host.Override{Config: "lossless = on\n"},
			ignored: "require-ssl ssl ssl_cert",
		},
		"an empty section": {
			syntax: native.YAML,
			in:     host.Override{Config: "cache: {}\n"},
			want:   host.Override{Config: "{\n  \"cache\": {}\n}\n"},
		},
		"mysql": {
			syntax: native.MySQL,
			in: host.Override{
				Config: "loose-skip-peers\ncache.data-d=x\n!include x\n[ client ]\na=1\n[MariaDB-10.11]\nb='#' # c\n",
				Args:   words(`--election-time 3 --sql-mode= --c=a"b --wsrep-provider-opt=peers=1;gcs.fc_limit=2`),
			},
			want: host.Override{
				Config: "[mariadb-10.11]\nb='#'\n[mysqld]\nelection-time=\"3\"\nsql-mode=\"\"\nc=\"a\\\"b\"\nwsrep_provider_options=\"gcs.fc_limit=2;\"\n",
			},
			ignored: "!include [client] cache.data_d loose_skip_peers peers", timeout: "3",
		},
		"erlang": {
			syntax: native.RabbitMQ,
			in: host.Override{
				Args: []string{"+S", "2", "-eval", "halt()", "-rabbit", "peers", "x", "a", "[1, 2]"},
				Env:  values{"ERL_AFLAGS": "-name x"},
			},
			want:    host.Override{Args: []string{"+S", "2", "-rabbit", "a", "[1, 2]"}},
			ignored: "eval name peers",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := resolveDeclared(c.syntax, c.in)
			if err != nil {
				t.Fatal(err)
			}
			if got := r.Overrides["db"]; !slices.Equal(got.Args, c.want.Args) || !maps.Equal(got.Env, c.want.Env) || got.Config != c.want.Config {
				t.Errorf("got %q, want %q", got, c.want)
			}
			if !slices.Equal(r.Ignored, words(c.ignored)) || r.Settings["timeout"] != c.timeout {
				t.Errorf("ignored %q, want %s; timeout %q, want %q", r.Ignored, c.ignored, r.Settings["timeout"], c.timeout)
			}
		})
	}
}

// An option that no list names is removed if its value points outside the node.
func TestUnknownOptions(t *testing.T) {
	for removed, all := range map[bool][]string{
		true: {"https://example.org", "10.1.2.3", "a,10.1.2.3:80", "[fd00::1]", "db-1.example.org:5432", "/var/lib/db", "cp %p /archive", "../x", "~/x"},
		false: {
			"1.5", "10.11.19", "ibdata1:12M:autoextend", "narenas:16,dirty_decay_ms:1000", "Europe/Berlin", "%t [%p]: %u/%d", "data/wal", "12:30",
		},
	} {
		for _, value := range all {
			r, err := resolveDeclared("", host.Override{Args: []string{"--unknown=" + value}})
			if err != nil || (r.Ignored != nil) != removed {
				t.Errorf("%q: ignored %v, %v", value, r.Ignored, err)
			}
		}
	}
}

func TestDeclaredErrors(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		syntax string
		in     host.Override
	}{
		"Erlang terms":          {native.RabbitMQ, host.Override{Config: "[{rabbit, [{default_pass, secret}]}].\n"}},
		"an escape in a name":   {native.Directives, host.Override{Config: `"\x70eers" a`}},
		"a second line":         {native.INI, host.Override{Config: `{a: "1\npeers = b"}`}},
		"an unknown short flag": {native.MySQL, host.Override{Args: words("-V")}},
	} {
		_, err := resolveDeclared(c.syntax, c.in)
		messages.Error(t, name, err)
	}
}

// FuzzDeclared checks that no input causes a panic, and that what remains has no controlled option.
func FuzzDeclared(f *testing.F) {
	f.Add("[mysqld]\nloose-peers = a # b\nwsrep_provider_options='a=1;peers=2'", "--data-dir x -p1")
	f.Add("{a: {peers: [1]}, b: c}", "-rabbit peers x +S 1")
	f.Add("a \\\npeers b", "-= --")
	f.Fuzz(func(t *testing.T, config, args string) {
		for _, syntax := range native.Syntaxes() {
			first, err := resolveDeclared(syntax, host.Override{Config: config, Args: strings.Split(args, " ")})
			if err != nil {
				continue
			}
			if again, _ := resolveDeclared(syntax, first.Overrides["db"]); slices.Contains(again.Ignored, "peers") {
				t.Errorf("%s: kept %q", syntax, first.Overrides["db"])
			}
		}
	})
}
