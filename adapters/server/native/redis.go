package native

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/adapters/host"
)

// redisControlled are the directives for addresses, files, replication, authentication and logging.
// Modules and renamed commands have rules of their own.
const redisControlled patterns = `bind bind-source-addr port dir daemonize supervised pidfile *logfile syslog-* unixsocket* tls-* rdma-* protected-mode
	include dbfilename appendfilename appenddirname replicaof slaveof replica-announce-* slave-announce-*
	requirepass masterauth masteruser primaryauth primaryuser user aclfile !loadmodule !sentinel !monitor`

// unusedCommands may be renamed, because replicas, Sentinels and the clients never send them.
const unusedCommands patterns = `flushall flushdb swapdb keys debug shutdown save bgsave bgrewriteaof monitor module`

// sentinelControlled lists the options of the sentinel directive that nines controls, including the
// scripts that would notify other systems of a failover.
const sentinelControlled patterns = `myid announce-* resolve-hostnames known-* *-epoch auth-* sentinel-user sentinel-pass *-script rename-command`

// ofMaster are the options of the sentinel directive whose first argument names the master.
const ofMaster patterns = `down-after-milliseconds failover-timeout parallel-syncs *-reboot-down-after-period`

// Redis returns the configuration format of Redis or Valkey with Sentinel. process is the name of the
// server's process, and master is the name under which the Sentinels monitor it. Command-line arguments
// are also directives, so they become the last lines of the resolved configuration. A Sentinel's
// resolved configuration may contain the pseudo-directive "quorum N".
func Redis(process, master string) *Format {
	return &Format{Processes: []string{process, "sentinel"}, resolve: func(r *Result, given map[string]string) error {
		server, err := r.directives(process, redisControlled+" cluster-*")
		if err != nil {
			return err
		}
		sentinel, err := r.directives("sentinel", redisControlled+" cluster-*")
		if err != nil {
			return err
		}
		server = slices.DeleteFunc(server, func(o option) bool { return r.ignore("sentinel monitor", o.name, "") })
		r.record(server...)
		r.redisSettings(server, given["append-only"])
		r.setDirectives(process, server)
		r.setDirectives("sentinel", r.sentinel(sentinel, master))
		return nil
	}}
}

// clusterControlled are the directives that say where the nodes of a Redis Cluster are.
const clusterControlled patterns = ` cluster-enabled cluster-config-file cluster-port cluster-announce-* cluster-preferred-endpoint-type`

// RedisCluster is like [Redis] for a server in cluster mode, which has no Sentinel.
func RedisCluster(process string) *Format {
	return &Format{Processes: []string{process}, resolve: func(r *Result, given map[string]string) error {
		server, err := r.directives(process, redisControlled+clusterControlled)
		if err != nil {
			return err
		}
		server = slices.DeleteFunc(server, func(o option) bool { return r.ignore("sentinel monitor", o.name, "") })
		r.record(server...)
		r.redisSettings(server, given["append-only"])
		if timeout, ok := r.Options["cluster-node-timeout"]; ok {
			r.Settings["node-timeout"] = timeout + "ms"
		}
		if coverage, ok := r.Options["cluster-require-full-coverage"]; ok {
			r.Settings["require-full-coverage"] = coverage
		}
		r.setDirectives(process, server)
		return nil
	}}
}

// directives returns the directives of a process that nines does not control.
func (r *Result) directives(process string, controlled patterns) (kept []option, err error) {
	all, err := lines(r.Overrides[process].Config, " \t")
	if err != nil {
		return nil, err
	}
	args, err := flags(r.Overrides[process].Args)
	all = append(all, args...)
	for i, o := range all {
		if strings.Contains(o.name+o.value, "\n") {
			return nil, fmt.Errorf("%s: a value has several lines: want one", process)
		}
		all[i].name = strings.ToLower(unquote(o.name))
	}
	for _, o := range r.keepModules(all) {
		command, _ := firstArgument(o.value)
		if o.name == "rename-command" && (process == "sentinel" || !unusedCommands.match(strings.ToLower(command))) {
			r.Ignored = append(r.Ignored, o.name)
		} else if !r.ignore(controlled, o.name, o.value) {
			kept = append(kept, o)
		}
	}
	return kept, err
}

func (r *Result) setDirectives(process string, all []option) {
	var b strings.Builder
	for _, o := range all {
		b.WriteString(o.name + " " + cmp.Or(o.value, `""`) + "\n")
	}
	r.Overrides[process] = host.Override{Env: r.keepEnv("", r.Overrides[process].Env), Config: b.String()}
}

func (r *Result) redisSettings(all []option, appendOnly string) {
	var aof, fsync string
	for _, o := range all {
		switch value := strings.ToLower(unquote(o.value)); o.name {
		case "appendonly":
			aof = value
		case "appendfsync":
			fsync = value
		case "min-replicas-to-write", "min-slaves-to-write":
			r.Settings["min-replicas"] = value
		}
	}
	givenOn := appendOnly != "" && appendOnly != "no"
	switch {
	case aof == "no":
		r.Settings["append-only"] = "no"
	case aof != "yes" && !givenOn: // without the AOF, appendfsync has no effect
	case fsync == "no":
		r.Settings["append-only"] = "os"
	case fsync != "" || !givenOn:
		r.Settings["append-only"] = cmp.Or(fsync, "everysec")
	}
}

// sentinel rewrites the user's options for a master, whatever its name, to apply to the trial's master.
// The word "sentinel" and the master's name may be omitted, as in "failover-timeout 10000".
func (r *Result) sentinel(all []option, master string) (kept []option) {
	for _, o := range all {
		words := strings.Fields(o.name + " " + o.value)
		if len(words) > 0 && words[0] == "sentinel" {
			words = words[1:]
		}
		if len(words) < 2 {
			kept = append(kept, o) // malformed: let Sentinel report the error
			continue
		}
		name, last := strings.ToLower(unquote(words[0])), words[len(words)-1]
		switch {
		case name == "monitor" || name == "quorum":
			kept = append(kept, option{name: "quorum", value: last})
		case r.ignore(sentinelControlled, name, strings.Join(words[1:], " ")):
		case ofMaster.match(name):
			kept = append(kept, option{name: "sentinel", value: name + " " + master + " " + last})
			if name == "down-after-milliseconds" {
				r.Settings["down-after"] = last + "ms"
			}
		default:
			kept = append(kept, o)
		}
	}
	return kept
}
