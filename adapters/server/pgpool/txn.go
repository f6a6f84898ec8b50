package pgpool

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"nines/adapters/kv"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// Each micro-operation of a transaction is a statement on one row, as in an application, so the database
// alone decides how transactions are isolated. A number is stored in the column id, and a list in the
// column padding.

// transact runs a transaction in two round trips: one for its statements, and one to commit.
func (s statements) transact(ctx context.Context, isolation Isolation, op *bench.Op) (bench.Reply, error) {
	if err := kv.ValidateTxn(op.Txn, op.Size); err != nil {
		return bench.Reply{}, database.Rejected(err)
	}
	micros := op.Txn.Micros
	var b pgx.Batch
	b.Queue("begin isolation level " + isolation.SQL())
	b.Queue("select pg_is_in_recovery()").QueryRow(func(row pgx.Row) error {
		var standby bool
		if err := row.Scan(&standby); err != nil || !standby {
			return err
		}
		return errStandby
	})
	found := make([]bench.Found, len(micros))
	for _, i := range database.KeyOrder(micros) {
		s.queue(&b, op, &micros[i], &found[i])
	}
	if err := s.conn.SendBatch(ctx, &b).Close(); err != nil {
		_, _ = s.conn.Exec(ctx, "rollback") // if this fails, the pool closes the connection
		return bench.Reply{}, database.Rejected(ClassifyTxn(err))
	}
	_, err := s.conn.Exec(ctx, "commit")
	return bench.Reply{Txn: &bench.TxnReply{Found: found}}, ClassifyTxn(err)
}

// queue adds the statements for m to the batch. Their results are stored in found.
func (s statements) queue(b *pgx.Batch, op *bench.Op, m *bench.Micro, found *bench.Found) {
	key := s.Key(m.Key)
	switch m.Kind {
	case bench.Read:
		b.Queue(`select id, padding from `+s.name+` where key = $1`, key).QueryRow(func(row pgx.Row) (err error) {
			found.Value, err = valueID(row)
			return err
		})
	case bench.CAS:
		b.Queue(`select id, padding from `+s.name+` where key = $1 for update`, key).QueryRow(func(row pgx.Row) (err error) {
			found.Value, err = valueID(row)
			if err == nil && found.Value != m.Expect {
				return fmt.Errorf("key %d holds %d, not %d: %w", m.Key, found.Value, m.Expect, bench.ErrAborted)
			}
			return err
		})
		fallthrough
	case bench.Write:
		b.Queue(s.put(), key, int64(m.Arg), database.Value(m.Arg, op.Size).Data)
	case bench.Add:
		query := `insert into ` + s.name + ` as t values ($1, $2, '') on conflict (key) do update set id = t.id + excluded.id returning id`
		then(b.Queue(query, key, int64(m.Arg)), func(sum int64) error {
			if found.Value = uint64(sum) - m.Arg; sum < 0 {
				return fmt.Errorf("key %d would go below zero: %w", m.Key, bench.ErrAborted)
			}
			return nil
		})
	case bench.Append:
		query := `insert into ` + s.name + ` as t values ($1, 0, $2) on conflict (key) do update set padding = t.padding || excluded.padding`
		b.Queue(query, key, binary.BigEndian.AppendUint64(nil, m.Arg))
	case bench.List:
		then(b.Queue(`select (select padding from `+s.name+` where key = $1)`, key), func(list []byte) error {
			for ; len(list) >= 8; list = list[8:] {
				found.List = append(found.List, binary.BigEndian.Uint64(list))
			}
			return nil
		})
	case bench.Pop:
		query := `with found as (select padding from ` + s.name + ` where key = $1 for update),
			popped as (update ` + s.name + ` set padding = substring(found.padding from 9) from found where key = $1 returning found.padding)
			select (select substring(padding for 8) from popped)`
		then(b.Queue(query, key), func(first []byte) error {
			if len(first) == 8 {
				found.Value = binary.BigEndian.Uint64(first)
			}
			return nil
		})
	case bench.Scan:
		query := `select id, padding from ` + s.name + ` where key >= $1 and left(key, length($2::text)) = $2::text order by key limit $3`
		b.Queue(query, key, s.Prefix, int64(m.Arg)).Query(func(rows pgx.Rows) (err error) {
			found.List, err = pgx.AppendRows(found.List, rows, func(row pgx.CollectableRow) (uint64, error) { return valueID(row) })
			return err
		})
	}
}

// valueID returns the ID of the value in a row of id and padding, or [bench.IdleValue] if there is no row.
func valueID(row pgx.Row) (uint64, error) {
	var r database.Row
	if err := row.Scan(&r.ID, &r.Data); err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return 0, err
	}
	return r.ValueID(), nil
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
