package registry_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/bench/run/registry"
)

// DIR stands for a directory that has the files own.so, own.jar and words.
func TestFilterKeepsConfigurationsWorking(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"own.so", "own.jar", "words"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	expand := strings.NewReplacer("DIR", dir).Replace
	for name, c := range map[string]struct {
		system, config, args string
		kept                 string // words that the server must get, compared without white space
		ignored              string
	}{
		"libraries and text": {
			system: "pg2pc",
			config: "dynamic_library_path = '/missing:$libdir'\nshared_preload_libraries = 'plpgsql,DIR/own'\nlog_line_prefix = '10.0.0.1 /db '\n" +
				"own.list = 'DIR/words'\nown.logfile = 'DIR/words'\nown.spool = 'DIR'\nsession_preload_libraries = '/missing/own'",
			kept:    "/missing:$libdir plpgsql,DIR/own 10.0.0.1/db own.list",
			ignored: "own.logfile, own.spool, session_preload_libraries",
		},
		"the output of show-config": {
			system:  "patroni",
			config:  "{pause: true, primary_race_backoff: 5, postgresql: {use_slots: false, parameters: {own.list: DIR/words}}}",
			kept:    `"dcs":{"postgresql":{"parameters":{"own.list":"DIR/words"},"use_slots":false},"primary_race_backoff":5}`,
			ignored: "bootstrap.dcs.pause",
		},
		"use_slots in both places": {
			system: "patroni", config: "{postgresql: {use_slots: false}, bootstrap: {dcs: {postgresql: {use_slots: true}}}}",
			kept: `"use_slots":true`, ignored: "postgresql.use_slots",
		},
		"methods": {
			system: "patroni",
			config: "bootstrap: {method: own, own: {command: restore, no_params: true}, initdb: [{waldir: /wal}, {wal-segsize: '64'}]}\n" +
				"postgresql: {basebackup: [{host: db1}, {max-rate: 1M}], recovery_conf: {restore_command: get, recovery_min_apply_delay: 5}}",
			kept:    `[{"wal-segsize":"64"}] [{"max-rate":"1M"}] {"recovery_min_apply_delay":5}`,
			ignored: "basebackup.host, bootstrap.initdb.waldir, bootstrap.method, bootstrap.own, recovery_conf.restore_command",
		},
		"a module": {system: "redis", config: "loadmodule DIR/own.so THREADS 2\nother.size 1", kept: "own.soTHREADS2 other.size"},
		"a missing module": {
			system: "redis", config: "search-timeout 1\njson.depth 2\nloadmodule /missing/json.so\nloadmodule DIR/own.so\nown.size 1",
			kept: "own.so own.size", ignored: "json.depth, loadmodule, search-timeout",
		},
		"an included module":       {system: "valkey", config: "include modules.conf\nown.size 1", ignored: "include, own.size"},
		"a host in an argument":    {system: "redis", args: "--loadmodule DIR/own.so HOST db1 --own.size 1", ignored: "loadmodule, own.size"},
		"a path in an argument":    {system: "redis", config: "loadmodule DIR/own.so DIR/words", ignored: "loadmodule"},
		"an address in a setting":  {system: "redis", config: "loadmodule DIR/own.so\nown.sink db1:5432", ignored: "loadmodule, own.sink"},
		"a harmless renaming":      {system: "redis", config: `rename-command FLUSHALL ""`, kept: "FLUSHALL"},
		"a new cluster option":     {system: "valkey-cluster", config: "cluster-blacklist-ttl 5", kept: "cluster-blacklist-ttl"},
		"an option as a variable":  {system: "nats", config: "max_payload: 9\nmax_pending: $max_payload", kept: `"max_payload":9 "max_pending":9`},
		"JetStream turned off":     {system: "nats", config: "jetstream: disabled", ignored: "jetstream"},
		"origins":                  {system: "etcd", args: "--cors=https://example.org", kept: "example.org"},
		"a directory per database": {system: "mongodb", config: "storage: {directoryPerDB: true}", kept: "directoryPerDB"},
		"an agent": {
			system: "zookeeper", args: "-javaagent:DIR/own.jar=7071:DIR/words -Djava.security.egd=file:/dev/./urandom -Xlog:gc:/dev/stdout",
			kept: "own.jar urandom stdout",
		},
		"an agent without its file": {system: "zookeeper", args: "-javaagent:DIR/own.jar=7071:/missing", ignored: "-javaagent"},
		"an agent with an address":  {system: "zookeeper", args: "-javaagent:DIR/own.jar=to=db1:4317", ignored: "-javaagent"},
		"plugins and the binary log": {
			system:  "galera",
			config:  "log_bin=/var/log/bin\nplugin_load_add=server_audit.so;query_response_time\nserver_audit_logging=1\nquery_response_time_stats=1",
			kept:    `log_bin="binlog" plugin_load_add="query_response_time" query_response_time_stats`,
			ignored: "server_audit_logging, the path of log_bin, the plugin server_audit",
		},
		"log levels": {
			system: "rabbitmq",
			config: "log.console.level = debug\nlog.connection.level = error\nlog.ra.level = error\ncluster_partition_handling = autoheal",
			kept:   "log.console.level log.connection.level autoheal", ignored: "log.ra.level",
		},
		"a mode that needs other nodes": {
			system:  "rabbitmq",
			config:  "cluster_partition_handling = pause_if_all_down\ncluster_partition_handling.pause_if_all_down.nodes.1 = rabbit@db1",
			ignored: "cluster_partition_handling, cluster_partition_handling.pause_if_all_down.nodes.1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			sys, err := registry.Lookup(c.system)
			if err != nil {
				t.Fatal(err)
			}
			process := sys.Processes()[0]
			r, err := sys.Resolve(nil, map[string]host.Override{process: {Config: expand(c.config), Args: strings.Fields(expand(c.args))}})
			if err != nil {
				t.Fatal(err)
			}
			o := r.Overrides[process]
			got := strings.Join(strings.Fields(o.Config+strings.Join(o.Args, "")), "")
			for want := range strings.FieldsSeq(expand(c.kept)) {
				if !strings.Contains(got, want) {
					t.Errorf("no %s in %s", want, got)
				}
			}
			if ignored := strings.Join(r.Ignored, ", "); ignored != c.ignored {
				t.Errorf("ignored %q, want %q", ignored, c.ignored)
			}
		})
	}
}
