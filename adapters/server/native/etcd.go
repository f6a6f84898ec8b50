package native

import (
	"maps"
	"slices"
	"strings"

	"nines/adapters/host"
)

// etcdControlled lists the flags that nines controls: identity, addresses, directories, TLS and logging.
const etcdControlled patterns = `name data-dir wal-dir listen-* advertise-* initial-advertise-* initial-cluster* force-new-cluster
	discovery* proxy* *-transport-security *-file auto-tls *-auto-tls *client-cert-auth *cert-allowed-* auth-token
	logger log-output* *log-rotation* *distributed-tracing* host-whitelist *skip-client-san-verification`

// Etcd returns the configuration format of etcd. The resolved overrides hold only arguments and
// environment variables.
func Etcd() *Format {
	return &Format{Processes: []string{"etcd"}, resolve: func(r *Result, _ map[string]string) error {
		options, err := r.etcd()
		for name, value := range r.Overrides["etcd"].Env {
			if flag, ok := etcdFlag(name); ok {
				r.record(option{name: flag, value: value})
			}
		}
		r.record(options...)
		for _, o := range options {
			if setting := etcdTiming(o.name); setting != "" {
				r.Settings[setting] = o.value + "ms"
			}
		}
		return err
	}}
}

// etcdFlag returns the flag that an environment variable sets, if it is one of etcd's.
func etcdFlag(variable string) (flag string, ok bool) {
	rest, ok := strings.CutPrefix(variable, "ETCD_")
	return strings.ToLower(strings.ReplaceAll(rest, "_", "-")), ok
}

// etcdTiming returns the nines setting that corresponds to a timing flag, or "".
func etcdTiming(flag string) string {
	return map[string]string{"heartbeat-interval": "heartbeat", "election-timeout": "election"}[flag]
}

// etcd converts a configuration file into flags, because etcd ignores all flags and environment
// variables once it is given a file. It returns the flags that nines does not control, lowest precedence
// first.
func (r *Result) etcd() ([]option, error) {
	o := r.Overrides["etcd"]
	fields, err := yamlFields(o.Config, true)
	if err != nil {
		return nil, err
	}
	var args []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := scalar(fields[name], ",")
		if _, number := fields[name].(int); number && etcdTiming(name) == "" && patterns("*-interval *-timeout *-time *-duration *-period").match(name) {
			value += "ns" // the file uses nanoseconds, but the flag needs a unit
		}
		if value != "" {
			args = append(args, "--"+name+"="+value)
		}
	}
	env := make(map[string]string)
	flagged, err := flags(o.Args)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(o.Env)) {
		flag, forEtcd := etcdFlag(name)
		switch {
		case forEtcd && etcdControlled.controls(flag, o.Env[name]):
			r.Ignored = append(r.Ignored, name)
		case forEtcd && (etcdTiming(flag) != "" || fields[flag] != nil || slices.ContainsFunc(flagged, func(f option) bool { return f.name == flag })):
			args = append(args, "--"+flag+"="+o.Env[name]) // etcd rejects an option that is set by both a variable and a flag
		default:
			env[name] = o.Env[name]
		}
	}
	options, err := r.keepFlags(etcdControlled, append(args, o.Args...))
	for i, f := range options {
		if len(f.words) > 1 || strings.HasPrefix(strings.TrimLeft(f.words[0], "-"), f.name+" ") {
			options[i].words = []string{"--" + f.name + "=" + f.value} // a boolean flag accepts a value only as --name=value
		}
	}
	r.Overrides["etcd"] = host.Override{Args: commandLine(options), Env: r.keepEnv("", env)}
	return options, err
}
