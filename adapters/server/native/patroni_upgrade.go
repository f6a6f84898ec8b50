package native

import (
	"fmt"
)

// dynamicParameters are the parameters of PostgreSQL that Patroni takes from its dynamic configuration only.
// See https://patroni.readthedocs.io/en/latest/patroni_configuration.html.
const dynamicParameters patterns = `max_connections max_locks_per_transaction max_worker_processes max_prepared_transactions wal_level
	track_commit_timestamp max_wal_senders max_replication_slots wal_keep_segments wal_keep_size hot_standby wal_log_hints`

// RestartPatroni returns the resolved configuration with which a restarted Patroni changes from one resolved
// configuration to another. Patroni reads the section bootstrap only when it creates a cluster, so the parameters of
// PostgreSQL that differ there move to the local configuration. Any other difference there is an error.
func RestartPatroni(from, to string) (string, error) {
	before, err := yamlFields(from, false)
	if err != nil {
		return "", err
	}
	after, err := yamlFields(to, false)
	if err != nil {
		return "", err
	}
	old := section(before, "bootstrap", "dcs", "postgresql", "parameters")
	parameters := section(after, "bootstrap", "dcs", "postgresql", "parameters")
	for name, value := range parameters {
		if scalar(value, ",") == scalar(old[name], ",") {
			old[name] = value
		} else if !dynamicParameters.match(name) {
			section(after, "postgresql", "parameters")[name] = value
			old[name] = value
		}
	}
	if name := firstDifference(section(before, "bootstrap"), section(after, "bootstrap")); name != "" {
		return "", fmt.Errorf("config: Patroni reads bootstrap.%s only when it creates the cluster, so a restart does not change it: "+
			"list the system twice to compare both values", name)
	}
	return JSON(after)
}
