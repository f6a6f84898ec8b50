package pgpool

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// statements runs statements on a table.
type statements struct {
	conn *pgx.Conn
	database.Table
	name string // the quoted name
}

func quote(table string) string { return pgx.Identifier{table}.Sanitize() }

// errStandby rejects an operation on a node that is not the primary.
var errStandby = database.Rejected(reconnect.Mark(errors.New("this node is a standby"), reconnect.ErrReadOnly))

// Do performs an operation on a connection. Outside a Transact, each statement is its own transaction.
func Do(ctx context.Context, c *pgx.Conn, t database.Table, isolation Isolation, op *bench.Op) (r bench.Reply, err error) {
	s := statements{c, t, quote(t.Name)}
	switch op.Kind {
	case bench.Read:
		r, err = s.get(ctx, op.Key, t.ReplicaReads)
	case bench.Write:
		_, err = c.Exec(ctx, s.put(), s.Key(op.Key), int64(op.Arg), padding(op))
	case bench.CAS:
		r, err = s.compareAndSwap(ctx, op)
	case bench.Transact:
		r, err = s.transact(ctx, isolation, op)
	default:
		err = database.Rejected(fmt.Errorf("the PostgreSQL client does not support %v", op.Kind))
	}
	if HasCode(err, UndefinedTable) {
		err = reconnect.Mark(err, database.ErrNoTable)
	}
	if err != nil {
		return bench.Reply{}, Classify(err)
	}
	return r, nil
}

func (s statements) put() string {
	return `insert into ` + s.name + ` values ($1, $2, $3) on conflict (key) do update set id = excluded.id, padding = excluded.padding`
}

// padding returns the bytes that, together with the ID, give a value its size.
func padding(op *bench.Op) []byte { return database.Value(op.Arg, op.Size).Data }

// get reads a key, and the node's role in the same statement. The outer join returns the role even if the row
// does not exist.
func (s statements) get(ctx context.Context, key uint64, fromStandby bool) (bench.Reply, error) {
	var (
		standby bool
		row     database.Row
	)
	query := `select pg_is_in_recovery(), coalesce(id, 0), padding from (select 1) one left join ` + s.name + ` on key = $1`
	err := s.conn.QueryRow(ctx, query, s.Key(key)).Scan(&standby, &row.ID, &row.Data)
	if err == nil && standby && !fromStandby {
		err = errStandby
	}
	return bench.Reply{Value: row.ValueID()}, err
}

// compareAndSwap tries until the swap succeeds, or a read finds a different value.
func (s statements) compareAndSwap(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	for key := s.Key(op.Key); ; {
		var (
			done pgconn.CommandTag
			err  error
		)
		if op.Expect == bench.IdleValue {
			done, err = s.conn.Exec(ctx, `insert into `+s.name+` values ($1, $2, $3) on conflict (key) do nothing`, key, int64(op.Arg), padding(op))
		} else {
			done, err = s.conn.Exec(ctx, `update `+s.name+` set id = $2, padding = $3 where key = $1 and id = $4`, key, int64(op.Arg), padding(op), int64(op.Expect))
		}
		if err != nil || done.RowsAffected() == 1 {
			return bench.Reply{Value: op.Expect}, err
		}
		if found, err := s.get(ctx, op.Key, false); err != nil || found.Value != op.Expect {
			return found, database.Rejected(err)
		}
	}
}

// rows visits each row that a node stores, with a digest in place of its data. A table that does not exist
// has no rows.
func rows(ctx context.Context, c *pgx.Conn, table string, visit func(string, database.Row) bool) error {
	rows, _ := c.Query(ctx, `select key, id, md5(padding) from `+quote(table)) // rows.Err returns the error
	defer rows.Close()
	for rows.Next() {
		var (
			key string
			r   database.Row
		)
		if err := rows.Scan(&key, &r.ID, &r.Data); err != nil || !visit(key, r) {
			return err
		}
	}
	if err := rows.Err(); !HasCode(err, UndefinedTable) {
		return err
	}
	return nil
}
