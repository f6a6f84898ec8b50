package pg2pc

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/kv"
	"nines/adapters/server/pgpool"
)

// A participant is a coordinator's handle on the server of a node.
type participant struct{ pool *pgxpool.Pool }

// connections is the size of a coordinator's pool for each server, which accepts 300 in total.
const connections = 40

func newParticipant(address string) (*participant, error) {
	at, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	cfg, err := pgxpool.ParseConfig(fmt.Sprintf("host=%s port=%s user=%s dbname=postgres sslmode=disable pool_max_conns=%d", at, port, User, connections))
	if err != nil {
		return nil, err
	}
	cfg.ConnConfig.DialFunc = (&net.Dialer{Timeout: time.Second}).DialContext
	pool, err := pgxpool.NewWithConfig(context.Background(), cfg)
	return &participant{pool}, err
}

// ready creates the table if necessary. It fails until the server has started.
func (p *participant) ready(ctx context.Context) error {
	_, err := p.pool.Exec(ctx, "create table if not exists kv (key bigint primary key, value bytea)")
	return err
}

// A branch is the part of a transaction at one participant. It holds a connection until it is finished
// or prepared.
type branch struct {
	conn  *pgxpool.Conn
	keys  []uint64 // the keys that it locks
	found map[uint64][]byte
}

// lock begins a branch: it locks the keys in order and reads them. Missing rows are inserted first,
// because they could not be locked otherwise.
func (p *participant) lock(ctx context.Context, keys []uint64) (*branch, error) {
	conn, err := p.pool.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	x := &branch{conn: conn, keys: keys, found: make(map[uint64][]byte)}
	signed := make([]int64, len(keys)) // PostgreSQL's bigint is signed
	for i, k := range keys {
		signed[i] = int64(k)
	}
	slices.Sort(signed)
	var b pgx.Batch
	b.Queue("begin")
	b.Queue("insert into kv select unnest($1::bigint[]), null on conflict do nothing", signed)
	b.Queue("select key, value from kv where key = any($1) order by key for update", signed).Query(func(rows pgx.Rows) error {
		for rows.Next() {
			var key int64
			var value []byte
			if err := rows.Scan(&key, &value); err != nil {
				return err
			}
			x.found[uint64(key)] = value
		}
		return rows.Err()
	})
	if err := conn.SendBatch(ctx, &b).Close(); err != nil {
		_ = x.rollback()
		return nil, err
	}
	return x, nil
}

// write applies the writes that belong to this branch and then executes the statement `last`, which
// commits or prepares the branch.
func (x *branch) write(ctx context.Context, all []kv.Write, last string) error {
	defer x.free()
	var b pgx.Batch
	for _, w := range all {
		if slices.Contains(x.keys, w.Key) {
			b.Queue("update kv set value = $2 where key = $1", int64(w.Key), w.Value)
		}
	}
	b.Queue(last)
	return x.conn.SendBatch(ctx, &b).Close()
}

// rollback releases the locks. If that fails, it closes the connection, which also aborts the branch. An
// error means that the locks may have been lost earlier.
func (x *branch) rollback() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	defer x.free()
	_, err := x.conn.Exec(ctx, "rollback")
	if err != nil {
		_ = x.conn.Conn().Close(ctx)
	}
	return err
}

func (x *branch) free() {
	if x.conn != nil {
		x.conn.Release() // the pool closes a connection that is still in a transaction
		x.conn = nil
	}
}

// end commits or rolls back a prepared branch.
func (p *participant) end(ctx context.Context, id string, commit bool) error {
	how := "rollback prepared"
	if commit {
		how = "commit prepared"
	}
	_, err := p.pool.Exec(ctx, how+" '"+id+"'")
	if pgpool.HasCode(err, pgpool.UndefinedObject) { // already finished
		return nil
	}
	return err
}

// prepared returns the names of the prepared branches.
func (p *participant) prepared(ctx context.Context) (names []string, err error) {
	rows, err := p.pool.Query(ctx, "select gid from pg_prepared_xacts")
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
