package patroniclient

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/internal/pgpool"
	"nines/adapters/server/patroni"
	"nines/bench"
)

// A table holds the keys of a trial.
type table struct {
	statements
	keys      string // the key prefix
	stale     bool   // standbys may serve reads
	isolation patroni.Isolation
	// create creates the table on demand. It is nil if the table always exists.
	create func(ctx context.Context, on querier) error
}

// querier is the part of a pgx connection that runs statements.
type querier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// errStandby rejects an operation on a node that is not the primary.
var errStandby = fmt.Errorf("this node is a standby: %w", bench.ErrRejected)

// statements holds the SQL statements for a table.
type statements struct {
	read, put, add, swap string
	txn                  txnStatements
}

func statementsFor(name string) statements {
	return statements{
		read: `select pg_is_in_recovery(), coalesce((select id from ` + name + ` where key = $1), 0)`,
		put:  `insert into ` + name + ` values ($1, $2, $3) on conflict (key) do update set id = excluded.id, padding = excluded.padding`,
		add:  `insert into ` + name + ` values ($1, $2, $3) on conflict (key) do nothing`,
		swap: `update ` + name + ` set id = $2, padding = $3 where key = $1 and id = $4`,
		txn:  txnStatementsFor(name),
	}
}

// do performs an operation on a connection.
func (t *table) do(ctx context.Context, on querier, op *bench.Op) (bench.Reply, error) {
	r, err := t.try(ctx, on, op)
	if t.create != nil && pgpool.HasCode(err, "42P01") { // undefined_table: nothing was executed
		if err := t.create(ctx, on); err != nil {
			return r, fmt.Errorf("%w: %w", err, bench.ErrRejected)
		}
		r, err = t.try(ctx, on, op)
	}
	if err != nil {
		return bench.Reply{}, pgpool.Classify(err)
	}
	return r, nil
}

// key returns the primary key of a key's row.
func (t *table) key(key uint64) string { return fmt.Sprintf("%s%016x", t.keys, key) }

// try performs an operation once. Outside a Transact, each statement is its own transaction.
func (t *table) try(ctx context.Context, on querier, op *bench.Op) (r bench.Reply, err error) {
	key := t.key(op.Key)
	switch op.Kind {
	case bench.Read:
		return t.get(ctx, on, key)
	case bench.Write:
		_, err = on.Exec(ctx, t.put, key, int64(op.Arg), padding(op))
		return r, err
	case bench.CAS:
		return t.compareAndSwap(ctx, on, key, op)
	case bench.Transact:
		return t.transact(ctx, on, op)
	}
	return r, fmt.Errorf("the patroni adapter does not support %v: %w", op.Kind, bench.ErrRejected)
}

// padding returns the bytes that, together with the ID, give a value its size.
func padding(op *bench.Op) []byte {
	return make([]byte, max(op.Size, bench.MinValueSize)-bench.MinValueSize)
}

func (t *table) get(ctx context.Context, on querier, key string) (bench.Reply, error) {
	var (
		standby bool
		id      int64
	)
	err := on.QueryRow(ctx, t.read, key).Scan(&standby, &id)
	if err == nil && standby && !t.stale {
		err = errStandby
	}
	return bench.Reply{Value: uint64(id)}, err
}

// compareAndSwap performs a compare-and-swap. It retries until the update succeeds or a read finds a different
// value.
func (t *table) compareAndSwap(ctx context.Context, on querier, key string, op *bench.Op) (bench.Reply, error) {
	for {
		var (
			done pgconn.CommandTag
			err  error
		)
		if op.Expect == bench.IdleValue {
			done, err = on.Exec(ctx, t.add, key, int64(op.Arg), padding(op))
		} else {
			done, err = on.Exec(ctx, t.swap, key, int64(op.Arg), padding(op), int64(op.Expect))
		}
		if err != nil || done.RowsAffected() == 1 {
			return bench.Reply{Value: op.Expect}, err
		}
		if found, err := t.get(ctx, on, key); err != nil || found.Value != op.Expect {
			return found, pgpool.Uncommitted(err)
		}
	}
}
