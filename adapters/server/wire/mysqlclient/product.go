package mysqlclient

import (
	"fmt"
	"slices"
	"strings"

	"nines/adapters/existing/refusal"
	"nines/adapters/server/wire/database"
)

// detectProduct recognizes the distributed databases that speak MySQL's protocol. Both can be configured to report
// another version. TiDB then keeps its version_comment (pkg/sessionctx/variable in pingcap/tidb), and Vitess changes
// only @@version (https://github.com/vitessio/vitess/issues/17645).
func detectProduct(query database.Query) (database.Product, error) {
	row, err := query("select version(), @@version_comment")
	version, comment, _ := strings.Cut(row, "\t")
	switch {
	case err != nil:
		return database.Product{}, err
	case strings.Contains(version, "-TiDB-"), strings.HasPrefix(comment, "TiDB Server"):
		// Not even the enhanced security mode hides this table: IsInvisibleTable in pkg/util/sem/sem.go.
		why := query.Unless("select count(*) from information_schema.tikv_store_status", "1",
			"TiDB divides its data into Regions, and the probes reach only those that hold their keys")
		return database.Product{Peer: true, PartialView: why}, nil
	case strings.Contains(version, "-Vitess"):
		return describeVitess(query)
	}
	return database.Product{}, nil
}

// describeVitess describes a VTGate. The paths are below go/vt/vtgate in vitessio/vitess. A VTGate has no server ID,
// because it sends a query without a table to any shard (engine/routing.go). It lists the shards itself
// (planbuilder/show.go).
func describeVitess(query database.Query) (database.Product, error) {
	p := database.Product{Peer: true}
	rows, err := query("show vitess_shards") // each is KEYSPACE/SHARD
	if err != nil {
		p.PartialView = "Vitess did not list its shards"
		return p, err
	}
	shards := make(map[string]int)
	for row := range strings.Lines(rows) {
		keyspace, _, _ := strings.Cut(row, "/")
		if shards[keyspace]++; shards[keyspace] == 2 {
			p.ShardedDatabases = append(p.ShardedDatabases, keyspace)
			p.PartialView = fmt.Sprintf("the Vitess keyspace %s has several shards, which nines cannot probe one by one", keyspace)
		}
	}
	return p, nil
}

// checkRoutable returns an error if a new table would be unusable. In a sharded keyspace, Vitess routes only the tables
// of the VSchema (findTable in go/vt/vtgate/vindexes/vschema.go), and nines does not change that.
func checkRoutable(p database.Product, target string) error {
	keyspace, _, _ := strings.Cut(target, "@") // a tablet type may follow
	if !slices.Contains(p.ShardedDatabases, keyspace) {
		return nil
	}
	return refusal.Unsuitable(fmt.Errorf("the Vitess keyspace %s is sharded, so a table needs an entry in its VSchema, "+
		"which nines does not change: name an unsharded keyspace, or use --read-only", keyspace))
}

// A client is the client of a cluster that nines has started.
type client struct {
	*database.Client
	*database.Products
}
