package native

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/nats-io/nats-server/v2/conf"

	"nines/adapters/host"
)

// natsControlled are the options for identity, addresses, directories, authentication, logging and
// connections to other clusters.
const natsControlled patterns = `server_name listen host net port client_advertise http http_* https https_* monitor_port prof_port
	store_dir storedir log_file logfile syslog remote_syslog pid_file pidfile ports_file_dir
	tls ocsp* authorization accounts no_auth_user operator* root* trusted* resolver* account_resolver* accounts_resolver* system system_account
	no_sys* default_sentinel proxies gateway leaf leafnodes websocket ws mqtt
	cluster.name cluster.listen cluster.host cluster.net cluster.port cluster.*advertise cluster.routes cluster.tls cluster.authorization cluster.accounts cluster.permissions
	jetstream.store jetstream.store_dir jetstream.storedir jetstream.enable* jetstream.unique_tag jetstream.tpm`

// natsControlledFlags lists the command-line flags that nines controls.
const natsControlledFlags patterns = `a addr net p port n name server_name m http_port ms https_port c config client_advertise ports_file_dir profile
	P pid l log s syslog r remote_syslog sd store_dir user pass auth tls* routes cluster cluster_name cluster_listen cluster_advertise sl signal`

// NATS returns the configuration format of the NATS server. Pass the resolved configuration to [Merge].
func NATS() *Format {
	return &Format{Processes: []string{"nats"}, resolve: func(r *Result, _ map[string]string) error {
		o := r.Overrides["nats"]
		args, err := r.keepFlags(natsControlledFlags, o.Args)
		if err != nil {
			return err
		}
		parsed, err := r.parseNATS(o)
		if err != nil {
			return err
		}
		fields := lowerKeys(parsed)
		if patterns("false off no disable*").match(strings.ToLower(scalar(fields["jetstream"], ""))) {
			r.Ignored = append(r.Ignored, "jetstream")
		}
		js := section(fields, "jetstream") // also replaces "jetstream: enabled"
		r.prune(natsControlled, "", fields)
		for _, name := range []string{"sync", "sync_interval"} {
			if value, ok := js[name]; ok {
				delete(js, name)
				js["sync_interval"], r.Settings["sync"] = value, "default"
				if strings.EqualFold(scalar(value, ""), "always") {
					r.Settings["sync"] = "always"
				}
			}
		}
		config, err := JSON(fields)
		if m := natsUndefined.FindStringSubmatch(config); m != nil {
			return fmt.Errorf("config: the variable $%s is not defined: define it in the file, or in env", m[1])
		}
		r.Overrides["nats"] = host.Override{Args: commandLine(args), Env: r.keepEnv("", o.Env), Config: config}
		return err
	}}
}

var (
	natsInclude   = regexp.MustCompile(`(?im)(^|[{,;])[ \t]*include[ \t]+("[^"\n]*"|'[^'\n]*'|[^\s,;}]+)[ \t]*[,;]?`)
	natsVariable  = regexp.MustCompile(`[\s:=,\[]\$([A-Za-z_]\w*)`)
	natsUndefined = regexp.MustCompile(`undefined variable (\w+)`)
)

// parseNATS parses a configuration without its included files, and fills in its variables. One that is
// not defined becomes text that matches natsUndefined, which matters only if its option is kept.
func (r *Result) parseNATS(o host.Override) (map[string]any, error) {
	text := natsInclude.ReplaceAllString(o.Config, "$1")
	if text != o.Config {
		r.Ignored = append(r.Ignored, "include")
	}
	references := natsVariable.FindAllStringSubmatch(text, -1)
	var definitions strings.Builder
	for _, m := range references {
		if value := cmp.Or(o.Env[m[1]], os.Getenv(m[1])); plainNATSValue.MatchString(value) {
			fmt.Fprintf(&definitions, "%s: %s; ", m[1], value)
		} else {
			fmt.Fprintf(&definitions, "%s: %q; ", m[1], cmp.Or(value, "undefined variable "+m[1]))
		}
	}
	if rest, ok := strings.CutPrefix(text, "{"); ok {
		text = "{" + definitions.String() + rest
	} else {
		text = definitions.String() + text // on the first line, so that errors keep their line numbers
	}
	parsed, err := conf.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("config: %w", err)
	}
	for _, m := range references {
		if !natsLimits.match(m[1]) {
			delete(parsed, m[1]) // the server would reject a definition that is no longer used
		}
	}
	return parsed, nil
}

// natsLimits are the options that stay in effect when another option refers to them, as in "max_pending: $max_payload".
const natsLimits patterns = `max_payload max_pending max_connections max_subscriptions max_control_line ping_interval ping_max
	write_deadline lame_duck_duration lame_duck_grace_period`

// plainNATSValue matches a number, a size or a boolean, which quotes would turn into text.
var plainNATSValue = regexp.MustCompile(`^(\d+([KMGT]i?B?)?|true|false)$`)

// lowerKeys converts option names to lower case, at the top level and in the jetstream and cluster
// sections. NATS treats them as case-insensitive.
func lowerKeys(fields map[string]any) map[string]any {
	lower := make(map[string]any)
	for name, value := range fields {
		name = strings.ToLower(name)
		if nested, ok := value.(map[string]any); ok && (name == "jetstream" || name == "cluster") {
			value = lowerKeys(nested)
		}
		lower[name] = value
	}
	return lower
}
