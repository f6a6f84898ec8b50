package patroniclient

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"nines/adapters/host"
	"nines/adapters/internal/pgpool"
	"nines/internal/footprint"
)

// ownTables selects the tables in the search path that the user may drop, and that have the name and the
// columns of those that nines creates.
const ownTables = `select relname::text from pg_class c
	where relkind = 'r' and relname ~ '^nines_[a-z2-7]{12}$' and pg_table_is_visible(oid) and pg_has_role(relowner, 'usage')
	and (select string_agg(attname || ' ' || format_type(atttypid, null), ', ' order by attnum) from pg_attribute
		where attrelid = c.oid and attnum > 0) = 'key text, id bigint, padding bytea'`

// Stored lists the tables that any watch or trial has in the database.
func (s *There) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	n, err := s.node(at)
	if err != nil {
		return nil, err
	}
	var standby bool
	if err := n.all.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&standby); err != nil {
		return nil, err
	}
	if standby {
		return nil, errors.New("it is a standby")
	}
	rows, _ := n.all.Query(ctx, ownTables) // CollectRows returns the error
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("list tables: %w", err)
	}
	for _, name := range names {
		prefix, _ := footprint.PrefixOf("nines_" + strings.ToUpper(strings.TrimPrefix(name, "nines_")))
		d := footprint.Data{Prefix: prefix, Name: "table " + name, Remove: func(ctx context.Context) error {
			_, err := n.all.Exec(ctx, "drop table if exists "+tableOf(prefix))
			return err
		}}
		var foreign bool
		summary := `select count(*), coalesce(sum(xmin::text::bigint), 0)::text, coalesce(bool_or(key !~ $1), false) from ` + tableOf(prefix)
		switch err := n.all.QueryRow(ctx, summary, "^"+prefix+"[0-9a-f]{16}$").Scan(&d.Keys, &d.Version, &foreign); {
		case pgpool.HasCode(err, "42P01"): // undefined_table: the table's owner has just dropped it
		case err != nil:
			return nil, fmt.Errorf("read table %s: %w", name, err)
		case !foreign:
			all = append(all, d)
		}
	}
	return all, nil
}
