//go:build unix

package pgpool_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/livetest"
	"nines/adapters/internal/pgpool"
	"nines/adapters/internal/wire/database"
	"nines/adapters/server/patroni"
	"nines/bench"
	"nines/internal/existing/reconnect"
	"nines/internal/test/nodetest"
	"nines/internal/test/testenv"
)

// A connection may reach a standby although the node was the primary a moment ago.
func TestStandbyServesOnlyReplicaReads(t *testing.T) {
	programs, err := patroni.Config{}.Find()
	testenv.Require(t, err)
	address := nodetest.Free(t)
	_, port, _ := strings.Cut(address, ":")
	const script = `set -e; PATH=$0:$PATH; initdb -D data -U app -A trust -N; echo "create table kv $2" | postgres --single -F -D data postgres
touch data/standby.signal; exec postgres -D data -h 127.0.0.1 -p "$1" -k '' -F`
	nodetest.Serve(t, address, host.AsUser("sh", "-c", script, programs.Postgres, port, patroni.Columns)...)
	conns, err := pgxpool.New(t.Context(), "postgres://app@"+address+"/postgres?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	defer conns.Close()
	livetest.Await(t, "the standby", func() error { return conns.Ping(t.Context()) })
	for _, replicaReads := range []bool{false, true} {
		for _, op := range []bench.Op{{Kind: bench.Read}, {Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.Read}}}}} {
			err := conns.AcquireFunc(t.Context(), func(c *pgxpool.Conn) error {
				_, err := pgpool.Do(t.Context(), c.Conn(), database.Table{Name: "kv", ReplicaReads: replicaReads}, patroni.ReadCommitted, &op)
				return err
			})
			refused := errors.Is(err, bench.ErrRejected) && errors.Is(err, reconnect.ErrReadOnly)
			if served := replicaReads && op.Kind == bench.Read; served && err != nil || !served && !refused {
				t.Errorf("%v with replica reads %t: %v; want it served: %t", op.Kind, replicaReads, err, served)
			}
		}
	}
}
