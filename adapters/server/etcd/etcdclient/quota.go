package etcdclient

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"nines/adapters/host"
	"nines/internal/existing/footprint"
)

// The default of --quota-backend-bytes, and the largest value that etcd recommends.
const (
	defaultQuota = 2 << 30
	largestQuota = 8 << 30
)

// Meter returns a meter for the size of a node's database. Before etcd 3.6 the quota is only in the
// metrics, and so are the sizes for a user who may not request the status.
func (s *Server) Meter(at host.Place) footprint.Meter {
	var (
		quota int64 // the quota in the node's metrics; negative if it is disabled
		tried bool  // the node has served or refused a request for its metrics
	)
	return func(ctx context.Context) (footprint.Usage, error) {
		db, err := s.sizeFromStatus(ctx, at)
		if err != nil || db.quota == 0 && !tried {
			if scraped, scrapeErr := s.sizeFromMetrics(ctx, at); scrapeErr == nil {
				db, err, quota = scraped, nil, scraped.quota
			}
			tried = err == nil && ctx.Err() == nil // after an error, read the metrics again: a restarted node may have another quota
		}
		if db.quota == 0 {
			db.quota = quota
		}
		return db.usage(), err
	}
}

// dbSize is the size of a database file, of the pages in it that are in use, and its quota (0 if unknown).
type dbSize struct{ file, inUse, quota int64 }

func (db dbSize) usage() footprint.Usage {
	u := footprint.Usage{Used: db.inUse, Limit: db.quota, Quota: "quota"}
	if db.quota == 0 {
		u.Limit, u.Quota = defaultQuota, "assumed quota"
		if db.file > defaultQuota {
			u.Limit = largestQuota
		}
	}
	// The quota applies to the file, which grows only when it has few free pages.
	if db.inUse == 0 || db.file > u.Limit/20*19 {
		u.Used = db.file
	}
	return u
}

func (s *Server) sizeFromStatus(ctx context.Context, at host.Place) (dbSize, error) {
	if s.deniesStatus(at) {
		return dbSize{}, rpctypes.ErrPermissionDenied
	}
	c, err := s.client(at)
	if err != nil {
		return dbSize{}, err
	}
	r, err := c.Status(ctx, c.Endpoints()[0])
	if err != nil {
		return dbSize{}, err
	}
	return dbSize{r.DbSize, r.DbSizeInUse, r.DbSizeQuota}, nil
}

func (s *Server) sizeFromMetrics(ctx context.Context, at host.Place) (db dbSize, err error) {
	metrics, err := s.metrics(ctx, at)
	if err != nil {
		return db, err
	}
	db = dbSize{
		file:  metrics["etcd_mvcc_db_total_size_in_bytes"],
		inUse: metrics["etcd_mvcc_db_total_size_in_use_in_bytes"],
		quota: metrics["etcd_server_quota_backend_bytes"],
	}
	if db.file == 0 {
		return db, errors.New("the metrics do not include the size of the database")
	}
	return db, nil
}
