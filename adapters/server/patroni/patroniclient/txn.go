package patroniclient

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"nines/adapters/internal/pgpool"
	"nines/adapters/kv"
	"nines/bench"
)

// Each micro-operation of a transaction is a statement on one row, as in an application, so the database
// alone decides how transactions are isolated. A number is stored in the column id, and a list in the
// column padding.

// txnStatements holds the SQL statements for the micro-operations other than writes.
type txnStatements struct{ value, lockedValue, list, appendTo, addTo, pop, scan string }

func txnStatementsFor(name string) txnStatements {
	return txnStatements{
		value:       `select coalesce((select id from ` + name + ` where key = $1), 0)`,
		lockedValue: `select coalesce((select id from ` + name + ` where key = $1 for update), 0)`,
		list:        `select (select padding from ` + name + ` where key = $1)`,
		appendTo:    `insert into ` + name + ` as t values ($1, 0, $2) on conflict (key) do update set padding = t.padding || excluded.padding`,
		addTo:       `insert into ` + name + ` as t values ($1, $2, '') on conflict (key) do update set id = t.id + excluded.id returning id`,
		pop: `with found as (select padding from ` + name + ` where key = $1 for update),
			popped as (update ` + name + ` set padding = substring(found.padding from 9) from found where key = $1 returning found.padding)
			select (select substring(padding for 8) from popped)`,
		scan: `select array(select id from ` + name + ` where key >= $1 and left(key, length($2::text)) = $2::text order by key limit $3)`,
	}
}

// transact runs a transaction in two round trips: one for its statements, and one to commit.
func (t *table) transact(ctx context.Context, on querier, op *bench.Op) (bench.Reply, error) {
	if err := kv.ValidateTxn(op.Txn, op.Size); err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	micros := op.Txn.Micros
	var b pgx.Batch
	b.Queue("begin isolation level " + t.isolation.SQL())
	b.Queue("select pg_is_in_recovery()").QueryRow(func(row pgx.Row) error {
		var standby bool
		if err := row.Scan(&standby); err != nil || !standby || t.stale {
			return err
		}
		return errStandby
	})
	// Micro-operations on different keys commute. In key order, they cannot deadlock.
	order := make([]int, len(micros))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(micros[i].Key, micros[j].Key) })
	found := make([]bench.Found, len(micros))
	for _, i := range order {
		t.queue(&b, op, &micros[i], &found[i])
	}
	if err := on.SendBatch(ctx, &b).Close(); err != nil {
		_, _ = on.Exec(ctx, "rollback") // if this fails, the pool closes the connection
		return bench.Reply{}, pgpool.Uncommitted(pgpool.ClassifyTxn(err))
	}
	_, err := on.Exec(ctx, "commit")
	return bench.Reply{Txn: &bench.TxnReply{Found: found}}, pgpool.ClassifyTxn(err)
}

// queue adds the statements for m to the batch. Their results are stored in found.
func (t *table) queue(b *pgx.Batch, op *bench.Op, m *bench.Micro, found *bench.Found) {
	key := t.key(m.Key)
	switch m.Kind {
	case bench.Read:
		then(b.Queue(t.txn.value, key), func(id int64) error { found.Value = uint64(id); return nil })
	case bench.CAS:
		then(b.Queue(t.txn.lockedValue, key), func(id int64) error {
			if found.Value = uint64(id); found.Value != m.Expect {
				return fmt.Errorf("key %d holds %d, not %d: %w", m.Key, found.Value, m.Expect, bench.ErrAborted)
			}
			return nil
		})
		fallthrough
	case bench.Write:
		b.Queue(t.put, key, int64(m.Arg), padding(op))
	case bench.Add:
		then(b.Queue(t.txn.addTo, key, int64(m.Arg)), func(sum int64) error {
			if found.Value = uint64(sum) - m.Arg; sum < 0 {
				return fmt.Errorf("key %d would go below zero: %w", m.Key, bench.ErrAborted)
			}
			return nil
		})
	case bench.Append:
		b.Queue(t.txn.appendTo, key, binary.BigEndian.AppendUint64(nil, m.Arg))
	case bench.List:
		then(b.Queue(t.txn.list, key), func(list []byte) error {
			for ; len(list) >= 8; list = list[8:] {
				found.List = append(found.List, binary.BigEndian.Uint64(list))
			}
			return nil
		})
	case bench.Pop:
		then(b.Queue(t.txn.pop, key), func(first []byte) error {
			if len(first) == 8 {
				found.Value = binary.BigEndian.Uint64(first)
			}
			return nil
		})
	case bench.Scan:
		then(b.Queue(t.txn.scan, key, t.keys, int64(m.Arg)), func(ids []int64) error {
			for _, id := range ids {
				found.List = append(found.List, uint64(id))
			}
			return nil
		})
	}
}

// then registers a callback that receives the single value returned by a queued statement.
func then[T any](q *pgx.QueuedQuery, use func(T) error) {
	q.QueryRow(func(row pgx.Row) error {
		var v T
		if err := row.Scan(&v); err != nil {
			return err
		}
		return use(v)
	})
}
