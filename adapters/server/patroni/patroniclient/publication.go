package patroniclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"nines/adapters/internal/pgpool"
	"nines/internal/refusal"
)

// checkUnpublished returns an error if a publication would include a new table. A logical replication
// subscriber stops at the first change to a table that it does not have.
func checkUnpublished(ctx context.Context, on querier) error {
	for _, query := range []string{
		`select pubname::text from pg_publication where puballtables`,
		`select pubname::text from pg_publication p, pg_publication_namespace s, pg_namespace n
			where pnpubid = p.oid and pnnspid = n.oid and nspname = current_schema()`,
	} {
		var name string
		switch err := on.QueryRow(ctx, query).Scan(&name); {
		case err == nil:
			return refusal.Unsuitable(fmt.Errorf("the publication %s would include the table of nines, which can stop its subscribers: "+
				"connect to another database of this cluster, or use --read-only", name))
		case errors.Is(err, pgx.ErrNoRows), pgpool.HasCode(err, "42P01", "0A000"): // undefined_table, feature_not_supported: the server lacks the feature
		default:
			return fmt.Errorf("list the publications: %w", err)
		}
	}
	return nil
}
