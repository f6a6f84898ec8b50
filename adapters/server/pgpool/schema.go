package pgpool

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/refusal"
	"nines/adapters/server/wire/database"
)

// Create implements [database.Pool].
func (p *pool) Create(ctx context.Context, table string) error {
	return p.with(ctx, func(c *pgx.Conn) error { return create(ctx, c, table) })
}

func create(ctx context.Context, c *pgx.Conn, table string) error {
	if err := checkUnpublished(ctx, c); err != nil {
		return err
	}
	_, err := c.Exec(ctx, "create table if not exists "+quote(table)+" "+Columns)
	if HasCode(err, InsufficientPrivilege, InvalidSchemaName) {
		return refusal.Unsuitable(fmt.Errorf("%w: use a user with the CREATE privilege, select a schema in which this user has it with PGOPTIONS='-c search_path=SCHEMA', or use --read-only", err))
	}
	return Classify(err)
}

// checkUnpublished returns an error if a publication would include a new table. A logical replication
// subscriber stops at the first change to a table that it does not have.
func checkUnpublished(ctx context.Context, c *pgx.Conn) error {
	for _, query := range []string{
		`select pubname::text from pg_publication where puballtables`,
		`select pubname::text from pg_publication p, pg_publication_namespace s, pg_namespace n
			where pnpubid = p.oid and pnnspid = n.oid and nspname = current_schema()`,
	} {
		var name string
		switch err := c.QueryRow(ctx, query).Scan(&name); {
		case err == nil:
			return refusal.Unsuitable(fmt.Errorf("the publication %s would include the table of nines, which can stop its subscribers: "+
				"connect to another database of this cluster, or use --read-only", name))
		case errors.Is(err, pgx.ErrNoRows), HasCode(err, UndefinedTable, FeatureNotSupported): // the server lacks the feature
		default:
			return fmt.Errorf("list the publications: %w", err)
		}
	}
	return nil
}

// Drop implements [database.Pool].
func (p *pool) Drop(ctx context.Context, table string) error {
	return p.with(ctx, func(c *pgx.Conn) error {
		_, err := c.Exec(ctx, "drop table if exists "+quote(table))
		return err
	})
}

// ownTables selects the tables in the search path that have the name and the columns of those
// that nines creates.
const ownTables = `select relname::text from pg_class c
	where relkind = 'r' and relname ~ '^nines_[a-z2-7]{12}$' and pg_table_is_visible(oid)
	and (select string_agg(attname || ' ' || format_type(atttypid, null), ', ' order by attnum) from pg_attribute
		where attrelid = c.oid and attnum > 0) = 'key text, id bigint, padding bytea'`

// Tables implements [database.Pool]. It lists only those that the user may drop.
func (p *pool) Tables(ctx context.Context) ([]string, error) {
	names, err := p.tablesWhere(ctx, "pg_has_role(relowner, 'usage')")
	if HasCode(err, UndefinedFunction) { // CockroachDB 19.2 lacks it
		return p.tablesWhere(ctx, "has_table_privilege(oid, 'insert')")
	}
	return names, err
}

func (p *pool) tablesWhere(ctx context.Context, condition string) (names []string, err error) {
	err = p.with(ctx, func(c *pgx.Conn) error {
		rows, _ := c.Query(ctx, ownTables+" and "+condition) // CollectRows returns the error
		names, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	return names, err
}

var _ database.Summarizer = (*pool)(nil)

// Summarize implements [database.Summarizer]. It needs the system column xmin, which CockroachDB and YugabyteDB
// lack (https://github.com/yugabyte/yugabyte-db/issues/24843), as may other servers that speak the protocol.
func (p *pool) Summarize(ctx context.Context, t database.Table, d *footprint.Data) (ours bool, err error) {
	role, err := p.Role(ctx)
	if err != nil {
		return false, err
	}
	if role.Peer {
		return false, errors.ErrUnsupported
	}
	query := `select count(*), coalesce(sum(xmin::text::bigint), 0)::text, coalesce(bool_and(key ~ $1), true) from ` + quote(t.Name)
	err = p.with(ctx, func(c *pgx.Conn) error {
		return c.QueryRow(ctx, query, "^"+t.Prefix+"[0-9a-f]{16}$").Scan(&d.Keys, &d.Version, &ours)
	})
	if HasCode(err, UndefinedTable) {
		return false, nil // the table's owner has just dropped it
	}
	if HasCode(err, UndefinedColumn, FeatureNotSupported) {
		return false, errors.ErrUnsupported
	}
	return ours, err
}
