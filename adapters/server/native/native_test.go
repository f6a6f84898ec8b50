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

type (
	overrides = map[string]host.Override
	values    = map[string]string
)

func words(text string) []string { return strings.Fields(text) }

func TestResolve(t *testing.T) {
	redis := native.Redis("redis", "mymaster")
	for name, c := range map[string]struct {
		format   *native.Format
		given    values
		in, want overrides // configurations are compared without white space
		settings values
		ignored  string
	}{
		"etcd flags": {
			format:   native.Etcd(),
			in:       overrides{"etcd": {Args: words("--pre-vote false --data-dir /var/lib/etcd -name=prod --election-timeout 500")}},
			want:     overrides{"etcd": {Args: words("--pre-vote=false --election-timeout=500")}},
			settings: values{"election": "500ms"}, ignored: "data-dir name",
		},
		"etcd file and variables": {
			format: native.Etcd(),
			in: overrides{"etcd": {
				Config: "wal-dir: /wal\npre-vote: off\ncors:\nsnapshot-count: 5\ngrpc-keepalive-timeout: 2000\ncipher-suites: [a, b]\npeer-transport-security: {cert-file: x}\n",
				Env:    values{"ETCD_DATA_DIR": "/x", "ETCD_HEARTBEAT_INTERVAL": "20", "ETCD_SNAPSHOT_COUNT": "7", "GOGC": "50"},
			}},
			want: overrides{"etcd": {
				Args: words("--cipher-suites=a,b --grpc-keepalive-timeout=2000ns --pre-vote=false --snapshot-count=5 --heartbeat-interval=20 --snapshot-count=7"),
				Env:  values{"GOGC": "50"},
			}},
			settings: values{"heartbeat": "20ms"}, ignored: "ETCD_DATA_DIR peer-transport-security wal-dir",
		},
		"redis of production": {
			format: redis,
			in: overrides{
				"redis": {Config: "# comment\nREPLICAOF 10.0.0.1 6379\ndir /var/lib/redis\nappendonly yes\n", Args: words("--appendfsync always --port 1 --save")},
				"sentinel": {Config: "sentinel monitor prod 10.0.0.1 6379 3\nsentinel down-after-milliseconds prod 2000\n" +
					"sentinel client-reconfig-script prod /move-vip.sh\nfailover-timeout 9000\nloglevel debug\n"},
			},
			want: overrides{
				"redis":    {Config: `appendonly yes appendfsync always save ""`},
				"sentinel": {Config: "quorum 3 sentinel down-after-milliseconds mymaster 2000 sentinel failover-timeout mymaster 9000 loglevel debug"},
			},
			settings: values{"append-only": "always", "down-after": "2000ms"}, ignored: "client-reconfig-script dir port replicaof",
		},
		"redis fsync without an append-only file": {
			format: redis, in: overrides{"redis": {Config: "{appendfsync: always}"}}, want: overrides{"redis": {Config: "appendfsync always"}},
		},
		"redis fsync against the named setting": {
			format: redis, given: values{"append-only": "always"}, in: overrides{"redis": {Config: "appendfsync no\n"}},
			want: overrides{"redis": {Config: "appendfsync no"}}, settings: values{"append-only": "os"},
		},
		"nats": {
			format: native.NATS(),
			in: overrides{"nats": {
				Config: "include ./accounts.conf\nPort: 1\nJetStream { store_dir: /x, sync: always, max_mem: 1KB }\ncluster { routes: [\"nats://prod:6222\"] }\n",
				Args:   words("-sd /x -D"),
			}},
			want:     overrides{"nats": {Config: `{"cluster": {}, "jetstream": {"max_mem": 1024, "sync_interval": "always"}}`, Args: words("-D")}},
			settings: values{"sync": "always"}, ignored: "cluster.routes include jetstream.store_dir port sd",
		},
		"zookeeper": {
			format:   native.ZooKeeper(),
			in:       overrides{"zookeeper": {Config: "tickTime = 500\nserver.1=prod:1:2\ndataLogDir=/x\n", Args: words("-Xmx1g"), Env: values{"SERVER_JVMFLAGS": "-Da=b"}}},
			want:     overrides{"zookeeper": {Config: "tickTime=500", Args: words("-Da=b -Xmx1g")}},
			settings: values{"tick": "500ms"}, ignored: "dataLogDir server.1",
		},
		"postgresql": {
			format:  native.PostgreSQL(noPostgres),
			in:      overrides{"postgresql": {Config: "work_mem = 8MB # more\napplication_name 'it''s#1'\narchive_command = 'cp %p /a'\n", Args: words("-c fsync=off --data-directory=/x")}},
			want:    overrides{"postgresql": {Args: words("-c work_mem=8MB -c application_name=it's#1 -c fsync=off")}},
			ignored: "archive_command data_directory",
		},
		"patroni": {
			format: native.Patroni(noPostgres),
			in: overrides{
				"patroni": {
					Config: "failsafe_mode: on\nwatchdog: {mode: required}\netcd3: {host: prod}\nbootstrap: {dcs: {ttl: 40, synchronous_mode: quorum}}\n" +
						"postgresql: {data_dir: /x, callbacks: {on_role_change: /vip.sh}, parameters: {max_connections: 9, restore_command: get}}\n",
					Env: values{"PATRONI_POSTGRESQL_DATA_DIR": "/x", "PATRONI_LOG_LEVEL": "DEBUG"},
				},
				"postgresql": {Config: "max_connections = 200\n"},
				"etcd":       {Args: words("--pre-vote")},
			},
			want: overrides{
				"patroni": {
					Config: `{"bootstrap": {"dcs": {"failsafe_mode": true, "postgresql": {"parameters": {"max_connections": "200"}}, "synchronous_mode": "quorum", "ttl": 40}},
						"postgresql": {"parameters": {}}}`,
					Env: values{"PATRONI_LOG_LEVEL": "DEBUG"},
				},
				"etcd": {Args: words("--pre-vote")},
			},
			settings: values{"ttl": "40s", "replication": "synchronous"},
			ignored:  "PATRONI_POSTGRESQL_DATA_DIR callbacks data_dir etcd3 restore_command watchdog",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := c.format.Resolve(c.given, c.in)
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range c.format.Processes {
				got, want := r.Overrides[p], c.want[p]
				if !slices.Equal(got.Args, want.Args) || !maps.Equal(got.Env, want.Env) || strings.Join(words(got.Config), "") != strings.Join(words(want.Config), "") {
					t.Errorf("%s:\n got %+v\nwant %+v", p, got, want)
				}
			}
			if !maps.Equal(r.Settings, c.settings) || !slices.Equal(r.Ignored, words(c.ignored)) {
				t.Errorf("settings %v, want %v; ignored %v, want %s", r.Settings, c.settings, r.Ignored, c.ignored)
			}
		})
	}
}

func TestErrors(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		format *native.Format
		in     host.Override
	}{
		"etcd: no dashes":       {native.Etcd(), host.Override{Args: words("pre-vote")}},
		"patroni: no YAML":      {native.Patroni(noPostgres), host.Override{Config: "ttl=30\n"}},
		"nats: a wrong bracket": {native.NATS(), host.Override{Config: "jetstream {\n a: [1 }\n"}},
		"postgresql: -D":        {native.PostgreSQL(noPostgres), host.Override{Args: words("-D /var/lib/postgresql")}},
		"redis: a nested value": {native.Redis("redis", "m"), host.Override{Config: "{save: {a: b}}"}},
	} {
		_, err := c.format.Resolve(nil, overrides{c.format.Processes[0]: c.in})
		messages.Error(t, name, err)
	}
}

func TestMergeKeepsDefaults(t *testing.T) {
	got := native.Merge(map[string]any{"a": map[string]any{"b": 1, "c": 2}}, `{"a": {"c": 9007199254740993, "d": ">"}, "e": 1}`, map[string]any{"e": 2})
	if got, want := strings.Join(words(got), ""), `{"a":{"b":1,"c":9007199254740993,"d":">"},"e":2}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// FuzzResolve checks that no input causes a panic, and that a user-supplied data directory never reaches
// Redis.
func FuzzResolve(f *testing.F) {
	f.Add("dir /x\nsentinel monitor a b 1 2\n", "--dir /x")
	f.Add("{a: {b: [1, on]}, bootstrap: 1}", "-c a=b --")
	f.Add("a = 'b\\", "- -1")
	f.Add(`{save: "1\ndir /x"}`, "--save 1\n\"dir\" /x")
	f.Fuzz(func(t *testing.T, config, args string) {
		redis := native.Redis("redis", "m")
		for _, format := range []*native.Format{native.Etcd(), redis, native.NATS(), native.ZooKeeper(), native.PostgreSQL(noPostgres), native.Patroni(noPostgres)} {
			in := make(overrides)
			for _, p := range format.Processes {
				in[p] = host.Override{Config: config, Args: strings.Split(args, " ")}
			}
			if r, err := format.Resolve(nil, in); err == nil && format == redis && strings.Contains("\n"+r.Overrides["redis"].Config, "\ndir ") {
				t.Errorf("kept %q", r.Overrides["redis"].Config)
			}
		}
	})
}

func TestRedisClusterKeepsOnlyItsPolicies(t *testing.T) {
	const config = "cluster-node-timeout 5000\ncluster-require-full-coverage no\ncluster-announce-ip cache1\ncluster-enabled no\n"
	r, err := native.RedisCluster("redis").Resolve(nil, map[string]host.Override{"redis": {Config: config}})
	if err != nil || r.Settings["node-timeout"] != "5000ms" || r.Settings["require-full-coverage"] != "no" || len(r.Ignored) != 2 {
		t.Errorf("got %+v, %v", r, err)
	}
}
