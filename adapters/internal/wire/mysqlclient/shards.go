package mysqlclient

import (
	"fmt"
	"strings"

	"nines/adapters/internal/wire/database"
)

// detectShards recognizes the sharded systems that speak MySQL's protocol, by the version that they report unless
// they are configured to report another.
func detectShards(query database.Query) (why string, err error) {
	version, err := query("select version()")
	switch {
	case err != nil:
		return "", err
	case strings.Contains(version, "-TiDB-"):
		return query.Unless("select count(*) from information_schema.tikv_store_status", "1",
			"TiDB divides its data into Regions, and the probes reach only those that hold their keys"), nil
	case !strings.Contains(version, "-Vitess"):
		return "", nil
	}
	rows, err := query("show vitess_shards") // each is KEYSPACE/SHARD
	seen := make(map[string]bool)
	for row := range strings.Lines(rows) {
		keyspace, _, _ := strings.Cut(row, "/")
		if seen[keyspace] {
			return fmt.Sprintf("the Vitess keyspace %s has several shards, and the table of nines is not spread over them", keyspace), nil
		}
		seen[keyspace] = true
	}
	return "", err
}

// A client is the client of a cluster that nines has started.
type client struct {
	*database.Client
	*database.PartialView
}
