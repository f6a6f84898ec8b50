package native

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/host"
)

// patroniControlled are the fields for identity, addresses, directories, authentication and the
// watchdog, and those that run the user's scripts or restore from the user's backups. A paused cluster would
// never start its standbys. The postgresql sections have their own list.
const patroniControlled patterns = `scope namespace name restapi ctl etcd etcd3 consul zookeeper exhibitor kubernetes raft citus watchdog log.dir tags.replicatefrom
	bootstrap.method bootstrap.post_* bootstrap.users bootstrap.pg_hba bootstrap.dcs.standby_cluster bootstrap.dcs.pause
	!postgresql !bootstrap.dcs.postgresql`

// patroniControlledPostgres lists the fields that nines controls in both of Patroni's postgresql
// sections.
const patroniControlledPostgres patterns = `listen *_address data_dir config_dir bin_dir bin_name pgpass database authentication pg_hba* pg_ident* use_unix_socket*
	callbacks create_replica_method* custom_conf pre_promote before_stop basebackup.host basebackup.port basebackup.dbname
	recovery_conf.* !recovery_conf.recovery_min_apply_delay !parameters*`

// patroniControlledEnv are all of Patroni's variables, except those that only tune it.
const patroniControlledEnv = `PATRONI_* !PATRONI_LOG*LEVEL !PATRONI_LOG_*FORMAT !PATRONI_LOG_TYPE !PATRONI_LOG_LOGGERS !PATRONI_LOG_MAX_QUEUE_SIZE
	!PATRONI_THREAD_* ` + postgresControlledEnv

// patroniLocal lists the top-level fields of patroni.yml that nines does not control. Every other field belongs to the
// dynamic configuration: patronictl show-config prints it at the top level, where it has no effect in patroni.yml.
const patroniLocal patterns = `bootstrap postgresql log tags thread_*`

// Patroni returns the configuration format of Patroni with its PostgreSQL and etcd. Patroni starts
// PostgreSQL, so the PostgreSQL overrides are moved to the patroni process. Pass its resolved
// configuration to [Merge].
func Patroni(find FindPostgres) *Format {
	return &Format{Processes: []string{"patroni", "postgresql", "etcd"}, resolve: func(r *Result, given map[string]string) error {
		if _, err := r.etcd(); err != nil {
			return err
		}
		o := r.Overrides["patroni"]
		if _, err := r.keepFlags("*", o.Args); err != nil { // each flag of Patroni selects another task, such as reading a running server
			return err
		}
		fields, err := yamlFields(o.Config, true)
		if err != nil {
			return err
		}
		parameters, err := r.parameters()
		if err != nil {
			return err
		}
		dcs := r.patroniFields(fields)
		for _, p := range parameters {
			section(dcs, "postgresql", "parameters")[p.name] = p.value
			delete(section(fields, "postgresql", "parameters"), p.name) // a value in the local configuration would override the dynamic one
		}
		r.dropForeignStandbys(section(dcs, "postgresql", "parameters"))
		r.dropForeignStandbys(section(fields, "postgresql", "parameters"))
		env := make(map[string]string)
		maps.Copy(env, o.Env)
		maps.Copy(env, r.Overrides["postgresql"].Env)
		r.keepInstalledFields(newInstallation(find, given, env), fields)
		r.patroniSettings(dcs)
		for name, value := range section(dcs, "postgresql", "parameters") {
			r.recordParameters(option{name: name, value: scalar(value, ",")})
		}
		config, err := JSON(fields)
		r.Overrides["patroni"] = host.Override{Env: r.keepEnv(patroniControlledEnv, env), Config: config}
		delete(r.Overrides, "postgresql")
		return err
	}}
}

// patroniFields moves dynamic settings to where Patroni reads them, removes what nines controls,
// and returns the dynamic configuration.
func (r *Result) patroniFields(fields map[string]any) (dcs map[string]any) {
	dcs = section(fields, "bootstrap", "dcs")
	for name, value := range fields {
		if !patroniLocal.match(name) && !patroniControlled.match(name) {
			dcs[name] = value
			delete(fields, name)
		}
	}
	r.moveUseSlots(section(fields, "postgresql"), section(dcs, "postgresql"))
	r.pruneMethods(patroniControlled, "bootstrap.", section(fields, "bootstrap"))
	for _, postgres := range []map[string]any{section(fields, "postgresql"), section(dcs, "postgresql")} {
		for name, value := range postgres {
			if parameters, ok := value.(map[string]any); ok && strings.HasPrefix(name, "parameters") { // also those of one role
				parameters = lowerKeys(parameters)
				maps.DeleteFunc(parameters, func(name string, value any) bool { return r.ignoreParameter(name, scalar(value, ",")) })
				postgres[name] = parameters
			}
		}
		r.pruneMethods(patroniControlledPostgres, "", postgres)
		r.prune(patroniControlledPostgres, "", postgres)
	}
	r.prune(patroniControlled, "", fields)
	// Patroni takes some parameters, such as max_connections, from the dynamic configuration only.
	maps.Copy(section(dcs, "postgresql", "parameters"), section(fields, "postgresql", "parameters"))
	return dcs
}

// moveUseSlots moves the one field of the postgresql section that Patroni ignores in its local configuration.
func (r *Result) moveUseSlots(local, dynamic map[string]any) {
	const name = "use_slots"
	switch {
	case local[name] == nil:
	case dynamic[name] == nil:
		dynamic[name] = local[name]
	case scalar(dynamic[name], "") != scalar(local[name], ""):
		r.Ignored = append(r.Ignored, "postgresql."+name)
	}
	delete(local, name)
}

// pruneMethods filters the ways to create a data directory. A method with a command is removed with all its settings.
// The options of initdb and basebackup are removed one by one.
func (r *Result) pruneMethods(controlled patterns, prefix string, fields map[string]any) {
	for name, value := range fields {
		if method, ok := value.(map[string]any); ok && method["command"] != nil {
			r.Ignored = append(r.Ignored, prefix+name)
			delete(fields, name)
		}
		if options, ok := value.([]any); ok && (name == "initdb" || name == "basebackup") {
			options = slices.DeleteFunc(options, func(item any) bool {
				flag, argument, _ := strings.Cut(scalar(item, ","), "=")
				return r.ignore(controlled, prefix+name+"."+flag, argument)
			})
			fields[name] = options
			if len(options) == 0 {
				delete(fields, name) // the defaults apply
			}
		}
	}
}

// ownStandby matches a list of standbys that includes a node of the trial.
var ownStandby = regexp.MustCompile(`^$|\*|\bn\d+\b`)

func (r *Result) dropForeignStandbys(parameters map[string]any) {
	if !ownStandby.MatchString(scalar(parameters[standbyNames], ",")) {
		r.Ignored = append(r.Ignored, standbyNames)
		delete(parameters, standbyNames)
	}
}

func (r *Result) patroniSettings(dcs map[string]any) {
	for _, name := range []string{"ttl", "loop_wait", "retry_timeout"} {
		if value, ok := dcs[name]; ok {
			r.Settings[name] = scalar(value, "") + "s"
		}
	}
	if value, ok := dcs["synchronous_mode"]; ok {
		r.Settings["replication"] = "asynchronous"
		if mode := scalar(value, ""); isTrue(mode) || strings.EqualFold(mode, "quorum") {
			r.Settings["replication"] = "synchronous"
		}
	}
}
