package patroniclient

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"nines/adapters/host"
	"nines/adapters/internal/pgpool"
	"nines/adapters/server/patroni"
)

// ScanReplica reads a digest of each row that one node stores, whether it is the primary or a standby.
func (s *Server) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	n, err := s.node(at)
	if err != nil {
		return err
	}
	p, err := s.poolBetween(n, n)
	if err != nil {
		return err
	}
	return scanTable(ctx, p, patroni.Table, keys, visit)
}

// ScanReplica is like [Server.ScanReplica].
func (s *There) ScanReplica(ctx context.Context, at host.Place, keys string, visit func(key string, value []byte)) error {
	if s.ReadOnly {
		return errors.ErrUnsupported
	}
	n, err := s.node(at)
	if err != nil {
		return err
	}
	if err := scanTable(ctx, n.all, tableOf(keys), keys, visit); !pgpool.HasCode(err, "42P01") { // undefined_table: a node without the table stores no keys
		return err
	}
	return nil
}

func scanTable(ctx context.Context, p *pgxpool.Pool, table, keys string, visit func(key string, value []byte)) error {
	rows, err := p.Query(ctx, `select key, id::text || md5(padding) from `+table+` where left(key, length($1::text)) = $1::text`, keys)
	if err != nil {
		return err
	}
	var key, digest string
	_, err = pgx.ForEachRow(rows, []any{&key, &digest}, func() error {
		visit(key, []byte(digest))
		return nil
	})
	return err
}
