package mysqlclient

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync/atomic"

	"nines/adapters/internal/wire/database"
	"nines/internal/existing/reconnect"
)

// A guard keeps the writes of nines from harming an existing cluster. All pools of the cluster share it.
// A nil guard admits every write.
type guard struct {
	replication atomic.Int32
	abandoned   atomic.Bool // a write has timed out, and may still hold a server thread
}

// The kinds of replication.
const (
	unknownReplication = iota
	singlePrimary
	galera
	multiPrimaryGroup // Group Replication in multi-primary mode
)

// multiPrimary reports whether the cluster accepts writes on all nodes by design. It returns an error for a
// Galera node that cannot serve requests.
func (g *guard) multiPrimary(ctx context.Context, c *sql.Conn) (bool, error) {
	if g.replication.Load() == unknownReplication {
		kind, err := queryReplication(ctx, c)
		if err != nil {
			return false, err
		}
		g.replication.Store(kind)
	}
	if kind := g.replication.Load(); kind != galera {
		return kind == multiPrimaryGroup, nil
	}
	var name, ready string
	err := c.QueryRowContext(ctx, "show status like 'wsrep_ready'").Scan(&name, &ready)
	if err == nil && isOff(ready) {
		err = errors.New("the Galera node is not ready: wsrep_ready is OFF")
	}
	return true, err
}

func queryReplication(ctx context.Context, c *sql.Conn) (int32, error) {
	for kind, condition := range map[int32]string{
		galera:            "@@wsrep_on and @@wsrep_provider != 'none'",
		multiPrimaryGroup: "@@group_replication_group_name is not null and not @@group_replication_single_primary_mode",
	} {
		var holds sql.NullBool
		if err := c.QueryRowContext(ctx, "select "+condition).Scan(&holds); err != nil && !hasNumber(err, errUnknownVariable) {
			return unknownReplication, err
		}
		if holds.Bool {
			return kind, nil
		}
	}
	return singlePrimary, nil
}

// checkWritable returns an error if the server is read-only. The server itself would accept the writes of
// a user with the SUPER privilege, and they would make a replica diverge.
func (g *guard) checkWritable(ctx context.Context, c *sql.Conn) error {
	if g == nil {
		return nil
	}
	role, err := queryRole(ctx, c)
	if err == nil && !role.Writable {
		err = reconnect.ErrReadOnly
	}
	return err
}

// admit returns an error if a write to the table must not be sent. A commit that waits for a replica keeps
// its thread after the client has disconnected, so further writes would use up max_connections. Users see
// their own threads without any privilege, also in TiDB (information-schema-processlist.md in pingcap/docs).
func (g *guard) admit(ctx context.Context, c *sql.Conn, table string) error {
	if g != nil && g.abandoned.Load() {
		var waiting int
		const query = "select count(*) from information_schema.processlist where id != connection_id() and instr(info, ?) and info not like 'select%'"
		if err := c.QueryRowContext(ctx, query, table).Scan(&waiting); err != nil {
			return err
		}
		if waiting >= database.Connections/2 {
			return fmt.Errorf("%d earlier writes are still waiting in the server", waiting)
		}
		g.abandoned.CompareAndSwap(true, waiting > 0)
	}
	return g.checkWritable(ctx, c)
}

// finished records the result of a write.
func (g *guard) finished(err error) {
	if g != nil && (errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)) {
		g.abandoned.Store(true)
	}
}
