package mysqlclient

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"math"
	"strconv"
	"strings"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// tableComment identifies the tables that nines has created.
const tableComment = "Probe keys of nines. nines cleanup removes this table."

func quote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// nameOf returns the name of a table as it appears in statements.
func (p *pool) nameOf(table string) string {
	if p.schema == "" {
		return quote(table)
	}
	return quote(p.schema) + "." + quote(table)
}

// define runs a DDL statement, if the server is still the primary.
func (p *pool) define(ctx context.Context, statement string) error {
	return p.with(ctx, func(c *conn) error {
		if err := p.checkPrimary(ctx, c); err != nil {
			return err
		}
		_, err := c.ExecContext(ctx, statement)
		return classify(err)
	})
}

// Create implements [database.Pool].
func (p *pool) Create(ctx context.Context, table string) error {
	product, err := p.products.Inspect(ctx, p.node, p)
	if err != nil {
		return err
	}
	if err := checkRoutable(product, cmp.Or(p.schema, p.selected)); err != nil {
		return err
	}
	if p.schema != "" {
		if err := p.define(ctx, "create database if not exists "+quote(p.schema)); err != nil {
			return err
		}
	}
	return p.define(ctx, "create table if not exists "+p.nameOf(table)+
		" (k varbinary(255) primary key, id bigint not null, data longblob not null) engine=InnoDB comment '"+tableComment+"'")
}

// Drop implements [database.Pool].
func (p *pool) Drop(ctx context.Context, table string) error {
	return p.define(ctx, "drop table if exists "+p.nameOf(table))
}

// Tables implements [database.Pool].
func (p *pool) Tables(ctx context.Context) (names []string, err error) {
	if _, err := p.Query(ctx, "show tables like 'nines'"); err != nil { // fails if no database is selected
		return nil, err
	}
	const query = "select table_name from information_schema.tables where table_schema = database() and table_name like 'nines%' and table_comment = '" + tableComment + "'"
	err = p.eachRow(ctx, query, func(columns []sql.RawBytes) bool {
		names = append(names, string(columns[0]))
		return true
	})
	return names, err
}

// Rows implements [database.Pool].
func (p *pool) Rows(ctx context.Context, table string, visit func(string, database.Row) bool) error {
	err := p.eachRow(ctx, "select k, id, data from "+p.nameOf(table), func(columns []sql.RawBytes) bool {
		id, _ := strconv.ParseInt(string(columns[1]), 10, 64) // the column is a bigint
		return visit(string(columns[0]), database.Row{ID: id, Data: append([]byte(nil), columns[2]...)})
	})
	if hasNumber(err, errNoTable) {
		return nil
	}
	return err
}

// Do implements [database.Pool].
func (p *pool) Do(ctx context.Context, t database.Table, op *bench.Op) (r bench.Reply, err error) {
	err = p.with(ctx, func(c *conn) error {
		s := statements{c.Conn, t, p.nameOf(t.Name)}
		if op.Kind == bench.Read {
			row, err := s.get(ctx, op.Key, t.ReplicaReads)
			r.Value = row.ValueID()
			return classify(err)
		}
		if err := p.guard.admit(ctx, c, t.Name); err != nil {
			return database.Rejected(err)
		}
		if err := p.checkPrimary(ctx, c); err != nil {
			return database.Rejected(err)
		}
		r, err = s.change(ctx, op)
		p.guard.finished(err)
		return classify(err)
	})
	return r, err
}

// statements runs statements on a table. It implements [database.Tx].
type statements struct {
	conn *sql.Conn
	database.Table
	name string // the quoted name
}

// change performs an operation that may write. Outside a Transact, each statement is its own transaction.
func (s statements) change(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	switch op.Kind {
	case bench.Write:
		return bench.Reply{}, s.Put(ctx, op.Key, database.Value(op.Arg, op.Size))
	case bench.CAS:
		return s.compareAndSwap(ctx, op)
	}
	return s.transact(ctx, op)
}

// get reads a row, and the server's role in the same statement, because a demoted server still serves reads.
// The outer join returns the role even if the row does not exist.
func (s statements) get(ctx context.Context, key uint64, fromReplica bool) (r database.Row, err error) {
	var flags readOnlyFlags
	query := "select " + readOnlyColumns + ", coalesce(id, 0), data from (select 1) one left join " + s.name + " on k = ?"
	err = s.conn.QueryRowContext(ctx, query, s.Key(key)).Scan(&flags.server, &flags.engine, &r.ID, &r.Data)
	if err == nil && !fromReplica && !flags.writable() {
		return database.Row{}, database.Rejected(reconnect.ErrReadOnly)
	}
	return r, err
}

func (s statements) Get(ctx context.Context, key uint64) (database.Row, error) {
	return s.get(ctx, key, false)
}

// GetForUpdate first creates the row, because not every isolation level can lock an absent one.
func (s statements) GetForUpdate(ctx context.Context, key uint64) (r database.Row, err error) {
	if _, err = s.conn.ExecContext(ctx, "insert into "+s.name+" values (?, 0, '') on duplicate key update id = id", s.Key(key)); err == nil {
		err = s.conn.QueryRowContext(ctx, "select id, data from "+s.name+" where k = ? for update", s.Key(key)).Scan(&r.ID, &r.Data)
	}
	return r, err
}

func (s statements) Put(ctx context.Context, key uint64, r database.Row) error {
	data := append([]byte{}, r.Data...) // nil would be NULL
	_, err := s.conn.ExecContext(ctx, "insert into "+s.name+" values (?, ?, ?) on duplicate key update id = values(id), data = values(data)", s.Key(key), r.ID, data)
	return err
}

func (s statements) Scan(ctx context.Context, from, limit uint64) (ids []uint64, err error) {
	query := "select " + readOnlyColumns + ", id, data from (select 1) one left join " + // as in get
		"(select k, id, data from " + s.name + " where k between ? and ? and id != 0 order by k limit ?) found on true order by k"
	rows, err := s.conn.QueryContext(ctx, query, s.Key(from), s.Key(math.MaxUint64), limit)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var (
			flags readOnlyFlags
			id    sql.NullInt64
			data  sql.RawBytes
		)
		if err := rows.Scan(&flags.server, &flags.engine, &id, &data); err != nil {
			return nil, err
		}
		if !flags.writable() {
			return nil, reconnect.ErrReadOnly
		}
		if id.Valid {
			ids = append(ids, database.Row{ID: id.Int64, Data: data}.ValueID())
		}
	}
	return ids, rows.Err()
}

// compareAndSwap tries until the swap succeeds, or a read finds a different value.
func (s statements) compareAndSwap(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	for {
		if swapped, err := s.swap(ctx, op); err != nil || swapped {
			return bench.Reply{Value: op.Expect}, err
		}
		if found, err := s.Get(ctx, op.Key); err != nil || found.ValueID() != op.Expect {
			return bench.Reply{Value: found.ValueID()}, database.Rejected(err)
		}
	}
}

func (s statements) swap(ctx context.Context, op *bench.Op) (bool, error) {
	next := database.Value(op.Arg, op.Size)
	if op.Expect == bench.IdleValue {
		_, err := s.conn.ExecContext(ctx, "insert into "+s.name+" values (?, ?, ?)", s.Key(op.Key), next.ID, next.Data)
		if !hasNumber(err, errDuplicate) {
			return err == nil, err
		}
	}
	result, err := s.conn.ExecContext(ctx, "update "+s.name+" set id = ?, data = ? where k = ? and id = ?", next.ID, next.Data, s.Key(op.Key), int64(op.Expect))
	if err != nil {
		return false, err
	}
	n, err := result.RowsAffected()
	return n == 1, err
}

// transact runs a transaction at the session's isolation level.
func (s statements) transact(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	if _, err = s.conn.ExecContext(ctx, "begin"); err == nil {
		r, err = database.Transact(ctx, s, op)
	}
	if err == nil {
		_, err = s.conn.ExecContext(ctx, "commit /* "+s.Name+" */") // the SQL comment lets guard.admit find this commit in the process list
	} else {
		err = database.Rejected(err)
	}
	if err == nil {
		return r, nil
	}
	if _, failed := s.conn.ExecContext(ctx, "rollback"); failed != nil {
		_ = s.conn.Raw(func(any) error { return driver.ErrBadConn }) // closes the connection, so that no other request joins the transaction
	}
	if hasNumber(err, errDeadlock, errLockWaitTimeout, errRecordChanged, errWriteConflict) {
		err = fmt.Errorf("%w: %w", err, bench.ErrAborted)
	}
	return bench.Reply{}, err
}
