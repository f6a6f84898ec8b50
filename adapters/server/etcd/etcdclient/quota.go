package etcdclient

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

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
	r, err := s.httpGet(ctx, at, "/metrics")
	if err != nil {
		return db, err
	}
	defer r.Body.Close()
	gauges := map[string]*int64{
		"etcd_mvcc_db_total_size_in_bytes": &db.file, "etcd_mvcc_db_total_size_in_use_in_bytes": &db.inUse, "etcd_server_quota_backend_bytes": &db.quota,
	}
	lines := bufio.NewScanner(io.LimitReader(r.Body, 16<<20))
	for lines.Scan() {
		if name, value, _ := strings.Cut(lines.Text(), " "); gauges[name] != nil {
			v, err := strconv.ParseFloat(value, 64)
			if err != nil {
				return db, fmt.Errorf("metric %s: %w", name, err)
			}
			*gauges[name] = int64(v)
		}
	}
	if db.file == 0 {
		return db, errors.Join(errors.New("the metrics do not include the size of the database"), lines.Err())
	}
	return db, lines.Err()
}
