package registry

import (
	"fmt"
	"os"
	"path/filepath"

	"nines/adapters/commit"
	"nines/adapters/server"
	"nines/adapters/server/native"
	"nines/adapters/server/pg2pc"
	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/chaos"
	"nines/results"
)

// pg2pcServer describes sharded PostgreSQL. It uses PostgreSQL's defaults, except that it enables
// prepared transactions.
func pg2pcServer() System {
	program := &server.Program{Name: "postgres", Off: "/usr/lib/postgresql/*/bin/postgres", Debian: "postgresql"}
	find := func(settings map[string]string) string {
		path, _ := program.Find(settings["binary"], "") // a missing binary is reported before the run
		dir, _ := filepath.Split(path)
		return dir
	}
	return System{
		Name:  "pg2pc",
		About: "Two-phase commit across PostgreSQL shards. Each node runs an independent PostgreSQL server and a nines coordinator with a durable log",
		Caps:  serverCaps() &^ chaos.CanLead,
		Settings: []Setting{
			{Name: "binary", Default: "", About: "Path to postgres or its directory. Defaults to the one on PATH, or else Debian's"},
		},
		Prepare: func(map[string]string) (Prepared, error) {
			return Prepared{
				Guarantees: results.Guarantees{
					Reads: "linearizable", Partitioned: true, Txns: declared.StrictSerializable,
					Source: "https://www.postgresql.org/docs/current/sql-prepare-transaction.html",
				}.WithDurability(results.DurableOnPowerLoss, false),
				Owner: commit.Owner, Tolerate: declared.Tolerance(&system.System{Sharded: true}),
			}, nil
		},
		Program: program,
		driver:  driver{format: native.PostgreSQL(find), weaken: weakenPostgreSQL, launch: launchPG2PC},
	}
}

func launchPG2PC(l Launch) (server.Server, error) {
	path, err := filepath.EvalSymlinks(l.Binary)
	if err != nil {
		return nil, fmt.Errorf("find PostgreSQL: %w", err)
	}
	self, err := os.Executable()
	return pg2pc.New(pg2pc.Config{Postgres: filepath.Dir(path), Self: self}), err
}
