package mysqlclient

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/database"
)

// A guard keeps the writes of nines from harming an existing cluster. All pools of the cluster share it.
// A nil guard admits every write.
type guard struct {
	access    *wire.Existing
	abandoned atomic.Bool // a write has timed out, and may still hold a server thread

	mu         sync.Mutex
	servers    map[string]history // by server ID
	binaryLogs map[string]string  // the base name of each MySQL server's binary log, by its UUID
}

func newGuard(access *wire.Existing) *guard {
	return &guard{access: access, servers: make(map[string]history), binaryLogs: make(map[string]string)}
}

// checkPrimary returns an error unless the server is the primary. A replica may accept a write, which makes it diverge
// and can stop its replication. Even read_only does not stop a user with the SUPER privilege.
func (p *pool) checkPrimary(ctx context.Context, c *conn) error {
	if p.guard == nil {
		return nil
	}
	role, err := p.roleOf(ctx, c)
	if err == nil && !role.Writable {
		err = reconnect.ErrReadOnly
		if role.Why != "" {
			err = reconnect.Mark(errors.New(role.Why), err)
		}
	}
	return err
}

// admit returns an error if a write to the table must not be sent. A commit that waits for a replica keeps
// its thread after the client has disconnected, so further writes would use up max_connections. Users see
// their own threads without any privilege, also in TiDB (information-schema-processlist.md in pingcap/docs).
func (g *guard) admit(ctx context.Context, c *conn, table string) error {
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
	return nil
}

// finished records the result of a write.
func (g *guard) finished(err error) {
	if g != nil && (errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)) {
		g.abandoned.Store(true)
	}
}
