package etcd

import (
	"cmp"
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/internal/sleep"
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
	hidden := errors.New("etcd_server_quota_backend_bytes is missing") // why the metrics give no quota
	return func(ctx context.Context) (footprint.Usage, error) {
		db, err := s.sizeFromStatus(ctx, at)
		denied := errors.Is(err, rpctypes.ErrPermissionDenied)
		if err != nil || db.quota == 0 && !tried {
			scraped, scrapeErr := s.sizeFromMetrics(ctx, at)
			switch {
			case scrapeErr == nil:
				db, err, quota = scraped, nil, scraped.quota
			case err != nil && !denied, err == nil && quota != 0: // it is down, or its earlier quota will do
			case !s.hidesMetrics(ctx, at):
				err = scrapeErr
			case denied:
				return footprint.Usage{}, &footprint.UnknownQuotaError{
					Cause: "the status is denied, and GET /metrics failed: " + reconnect.Reason(ctx, scrapeErr),
					Fix:   "give the user the role root, or serve /metrics on the client port",
				}
			default:
				hidden = scrapeErr
			}
			tried = err == nil && ctx.Err() == nil // after an error, read the metrics again: a restarted node may have another quota
		}
		if db.quota = cmp.Or(db.quota, quota); err == nil && db.quota == 0 {
			err = &footprint.UnknownQuotaError{
				Cause: "the status has no quota, and GET /metrics failed: " + reconnect.Reason(ctx, hidden),
				Fix:   "serve etcd's /metrics on the client port",
			}
		}
		return db.usage(), err
	}
}

// hidesMetrics reports whether a node serves reads and no metrics. A node that is starting or shutting down may do so
// for a moment.
func (s *Server) hidesMetrics(ctx context.Context, at host.Place) bool {
	const pause = 200 * time.Millisecond
	c, err := s.client(at)
	if err != nil {
		return false
	}
	servesReads := func() bool {
		_, err := c.Get(ctx, footprint.Root, clientv3.WithSerializable(), clientv3.WithCountOnly())
		return err == nil
	}
	if !servesReads() || !sleep.For(ctx, pause) {
		return false
	}
	_, err = s.sizeFromMetrics(ctx, at)
	return err != nil && sleep.For(ctx, pause) && servesReads()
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
