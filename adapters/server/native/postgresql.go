package native

import (
	"fmt"
	"slices"
	"strings"

	"nines/adapters/host"
)

// postgresControlled are the parameters for addresses, directories, TLS and logging, those that run
// commands or use a WAL archive, and those with which extensions reach other servers.
const postgresControlled patterns = `listen_addresses port unix_socket_* data_directory config_file hba_file ident_file external_pid_file include*
	ssl ssl_* krb_* bonjour* archive_* *_command recovery_target* promote_trigger_file *conninfo* primary_slot_name cluster_name
	logging_collector log_directory log_destination stats_temp_directory *.command *.host *.*_host *.*dsn *.*url`

// postgresControlledEnv are the variables of libpq and the server, except those that only tune them.
const postgresControlledEnv patterns = `PG* !PG_* !PGCTLTIMEOUT !PGCONNECT_TIMEOUT !PGTZ !PGDATESTYLE !PGCLIENTENCODING`

// standbyNames lists the synchronous standbys. Commits wait forever if it names those of another cluster.
const standbyNames = "synchronous_standby_names"

// PostgreSQL returns the configuration format of a PostgreSQL server that nines starts itself. The
// resolved overrides hold only arguments and environment variables.
func PostgreSQL(find FindPostgres) *Format {
	return &Format{Processes: []string{"postgresql"}, resolve: func(r *Result, given map[string]string) error {
		parameters, err := r.parameters()
		parameters = slices.DeleteFunc(parameters, func(p option) bool { return r.ignore(standbyNames, p.name, "") })
		parameters = r.keepInstalledParameters(newInstallation(find, given, r.Overrides["postgresql"].Env), parameters)
		r.recordParameters(parameters...)
		o := host.Override{Env: r.keepEnv(postgresControlledEnv, r.Overrides["postgresql"].Env)}
		for _, p := range parameters {
			o.Args = append(o.Args, "-c", p.name+"="+p.value)
		}
		r.Overrides["postgresql"] = o
		return err
	}}
}

// parameters returns the parameters that nines does not control, first from postgresql.conf and then
// from the command line.
func (r *Result) parameters() (kept []option, err error) {
	o := r.Overrides["postgresql"]
	all, err := lines(o.Config, "= \t")
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i].value = postgresValue(all[i].value)
	}
	args, err := flags(o.Args)
	for _, f := range args {
		if f.name == "c" {
			f.name, f.value, _ = strings.Cut(f.value, "=")
		} else if !strings.HasPrefix(f.words[0], "--") {
			return nil, fmt.Errorf("args: %s: want parameters of PostgreSQL, such as [-c, shared_buffers=1GB] or [--shared_buffers=1GB]", f.words[0])
		}
		all = append(all, f)
	}
	for _, p := range all {
		p.name = strings.ToLower(strings.ReplaceAll(strings.TrimSuffix(p.name, ":"), "-", "_"))
		if !r.ignoreParameter(p.name, p.value) {
			kept = append(kept, p)
		}
	}
	return kept, err
}

// extensionInputs are the parameters of extensions, except those that probably name a file to write.
const extensionInputs patterns = `*.* !*log* !*out* !*dump* !*pid*`

// ignoreParameter is like [Result.ignore], but lets an extension read a file of this machine. PostgreSQL runs only
// in the sandbox, where it can neither change the file nor reach an address in it.
func (r *Result) ignoreParameter(name, value string) bool {
	if extensionInputs.match(name) && isDataFile(value) {
		value = ""
	}
	return r.ignore(postgresControlled, name, value)
}

// recordParameters is like [Result.record], but spells out false, of which PostgreSQL accepts any prefix.
func (r *Result) recordParameters(all ...option) {
	for _, p := range all {
		if patterns("of n fa fal fals").match(strings.ToLower(p.value)) {
			p.value = "off"
		}
		r.record(p)
	}
}

// postgresValue removes the quotes and the trailing comment from a value in postgresql.conf.
func postgresValue(text string) string {
	quoted, ok := strings.CutPrefix(text, "'")
	if !ok {
		value, _, _ := strings.Cut(text, "#")
		return strings.TrimSpace(value)
	}
	var b strings.Builder
	for i := 0; i < len(quoted); i++ {
		if rest := quoted[i:]; strings.HasPrefix(rest, "''") || strings.HasPrefix(rest, `\'`) || strings.HasPrefix(rest, `\\`) {
			i++
		} else if rest[0] == '\'' {
			break
		}
		b.WriteByte(quoted[i])
	}
	return b.String()
}
