package pgpool

import (
	"strings"

	"nines/adapters/internal/wire/database"
)

// detectShards recognizes the sharded systems that speak PostgreSQL's protocol. None of its queries fails on
// PostgreSQL itself, where it would appear in the log.
func detectShards(query database.Query) (why string, err error) {
	row, err := query("select version(), (select count(*) from pg_catalog.pg_tables " +
		"where schemaname = 'pg_catalog' and tablename = 'pg_dist_node')")
	version, citusTables, _ := strings.Cut(row, "\t")
	switch {
	case err != nil:
		return "", err
	case strings.HasPrefix(version, "CockroachDB "):
		return query.Unless("select count(*) from crdb_internal.gossip_liveness", "1",
			"CockroachDB divides its data into ranges, and the probes reach only those that hold their keys"), nil
	case strings.Contains(version, "-YB-"):
		return query.Unless("select count(*) from yb_servers()", "1",
			"YugabyteDB divides its data into tablets, and the probes reach only those that hold their keys"), nil
	case citusTables != "1":
		return "", nil
	}
	// Every user may read this table. Group 0 is the coordinator, which on its own is one ordinary server.
	workers, err := query("select count(*) from pg_catalog.pg_dist_node where groupid <> 0")
	if err != nil || workers == "0" {
		return "", err
	}
	const shardsElsewhere = "select count(*) from pg_catalog.pg_dist_placement " +
		"where groupid <> (select groupid from pg_catalog.pg_dist_local_group)"
	return query.Unless(shardsElsewhere, "0", "this is a Citus cluster with workers, and the table of nines is not distributed "+
		"over them: watch each group of nodes by itself to see its outages"), nil
}
