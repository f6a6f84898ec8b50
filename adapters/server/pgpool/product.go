package pgpool

import (
	"strings"

	"nines/adapters/server/wire/database"
)

// detectProduct recognizes the distributed databases that speak PostgreSQL's protocol. None of its queries fails on
// PostgreSQL itself, where it would appear in the log.
func detectProduct(query database.Query) (database.Product, error) {
	version, err := query("select version()")
	switch {
	case err != nil:
		return database.Product{}, err
	case strings.HasPrefix(version, "CockroachDB "):
		return describeCockroach(query), nil
	case strings.Contains(version, "-YB-"):
		// Applications' drivers call it too: https://docs.yugabyte.com/stable/api/ysql/exprs/func_yb_servers/.
		why := query.Unless("select count(*) from yb_servers()", "1",
			"YugabyteDB divides its data into tablets, and the probes reach only those that hold their keys")
		return database.Product{Peer: true, PartialView: why}, nil
	}
	p, err := detectCitus(query)
	if err != nil || p.Group != "" { // Citus moves shards with subscriptions
		return p, err
	}
	readable, err := query("select bool_and(has_column_privilege(attrelid, attnum, 'select')) from pg_catalog.pg_attribute " +
		"where attrelid = to_regclass('pg_catalog.pg_subscription') and attname in ('subdbid', 'subname', 'subenabled')")
	p.Subscriptions = map[string]database.Visibility{"t": database.Readable, "f": database.Denied}[readable]
	return p, err
}

// describeCockroach counts the nodes only if that is neither denied nor audited. The table needs the role admin, and
// every version that has allow_unsafe_internals restricts it: https://www.cockroachlabs.com/docs/v26.3/crdb-internal.
func describeCockroach(query database.Query) database.Product {
	const mayCountNodes = "select count(*) from information_schema.enabled_roles " +
		"where role_name = 'admin' and current_setting('allow_unsafe_internals', true) is null"
	why := "CockroachDB divides its data into ranges, and the probes reach only those that hold their keys"
	if allowed, err := query(mayCountNodes); err == nil && allowed == "1" {
		why = query.Unless("select count(*) from crdb_internal.gossip_liveness", "1", why)
	}
	return database.Product{Peer: true, PartialView: why}
}

// detectCitus relies on two files in src/backend/distributed of citusdata/citus. shared_library_init.c defines
// citus.version for all databases and users. sql/citus--8.0-1.sql lets every user read the three tables, which exist
// only in a database with the extension.
func detectCitus(query database.Query) (p database.Product, err error) {
	row, err := query("select current_setting('citus.version', true), (select count(*) from pg_catalog.pg_tables " +
		"where schemaname = 'pg_catalog' and tablename = 'pg_dist_node')")
	if err != nil {
		return p, err
	}
	if version, tables, _ := strings.Cut(row, "\t"); tables != "1" {
		if version != "" {
			p.Group = database.UnknownGroup
			p.PartialView = "this server runs Citus, and only a database with that extension shows whether workers hold shards"
		}
		return p, nil
	}
	// Group 0 is the coordinator, which on its own is one ordinary server.
	workers, err := query("select count(*) from pg_catalog.pg_dist_node where groupid <> 0")
	if err != nil || workers == "0" {
		return p, err
	}
	const ownGroup = "select groupid from pg_catalog.pg_dist_local_group"
	p.PartialView = query.Unless("select count(*) from pg_catalog.pg_dist_placement where groupid <> ("+ownGroup+")", "0",
		"this is a Citus cluster with workers, and the table of nines is not distributed "+
			"over them: watch each group of nodes by itself to see its outages")
	p.Group, err = query(ownGroup)
	return p, err
}
