package etcd

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
)

// Some releases of etcd 3.5 and 3.6 serve Status only to the role root (https://github.com/etcd-io/etcd/issues/21466).
// Any user gets the member and its term from the header of a read, and the member's role from its metrics.

// The metrics are large. Within a term, they are read only this often.
const (
	scrapeInterval           = time.Second
	leaderlessScrapeInterval = 200 * time.Millisecond
)

const scrapeTimeout = 5 * time.Second

// unlistedLeader stands for the ID of a leader that is none of the endpoints. Its followers' metrics do not name it.
const unlistedLeader = math.MaxUint64

// A scrapedRole is what a node's metrics say about its role.
type scrapedRole struct {
	at                 time.Time
	term               uint64
	hasLeader, learner bool

	pending bool  // the metrics are being read
	err     error // of the latest reading
}

func (r scrapedRole) due(term uint64) bool {
	interval := scrapeInterval
	if !r.hasLeader {
		interval = leaderlessScrapeInterval
	}
	return !r.pending && (r.term != term || time.Since(r.at) >= interval)
}

// requestStatus sends Status to a node. Once the node has denied that, it uses only requests that need no role.
func (s *Server) requestStatus(ctx context.Context, at host.Place) (*pb.StatusResponse, error) {
	c, err := s.client(at)
	if err != nil {
		return nil, err
	}
	if !s.deniesStatus(at) {
		r, err := pb.NewMaintenanceClient(c.ActiveConnection()).Status(ctx, new(pb.StatusRequest)) // c.Status would open a new connection
		if err = clientv3.ContextError(ctx, err); !errors.Is(err, rpctypes.ErrPermissionDenied) {
			return r, err
		}
		s.mu.Lock()
		s.scraped[at.Name] = scrapedRole{}
		s.mu.Unlock()
	}
	got, err := c.Get(ctx, footprint.Root, clientv3.WithSerializable(), clientv3.WithCountOnly())
	if err != nil {
		return nil, err
	}
	s.refreshRole(ctx, c, at, got.Header)
	s.mu.Lock()
	defer s.mu.Unlock()
	role := s.scraped[at.Name]
	if neverServed := role.err != nil && role.at.IsZero(); neverServed {
		const format = "%w, and GET /metrics failed: %v; give the user the role root, or serve /metrics on the client port"
		return nil, fmt.Errorf(format, rpctypes.ErrPermissionDenied, role.err)
	}
	r := &pb.StatusResponse{Header: got.Header, RaftTerm: got.Header.RaftTerm, IsLearner: role.learner}
	if role.hasLeader {
		r.Leader = s.leaderByTerm[r.RaftTerm]
	}
	return r, nil
}

func (s *Server) deniesStatus(at host.Place) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, denied := s.scraped[at.Name]
	return denied
}

// refreshRole reads the metrics of the node that has sent a header, if that is due. It waits for only half of the time
// that is left, because a node with slow metrics is not down. The reading ends at the latest with the client c.
func (s *Server) refreshRole(ctx context.Context, c *clientv3.Client, at host.Place, header *pb.ResponseHeader) {
	s.mu.Lock()
	role := s.scraped[at.Name]
	if !role.due(header.RaftTerm) {
		s.mu.Unlock()
		return
	}
	role.pending = true
	s.scraped[at.Name] = role
	s.mu.Unlock()

	reading, done := context.WithTimeout(c.Ctx(), scrapeTimeout)
	go func() {
		defer done()
		metrics, err := s.metrics(reading, at)
		s.recordRole(at.Name, header, metrics, err)
	}()
	wait := scrapeTimeout
	if deadline, ok := ctx.Deadline(); ok {
		wait = time.Until(deadline) / 2
	}
	select {
	case <-reading.Done():
	case <-ctx.Done():
	case <-time.After(wait):
	}
}

// recordRole records the result of reading a node's metrics, and the leader of the term if they show it.
func (s *Server) recordRole(node string, header *pb.ResponseHeader, metrics map[string]int64, err error) {
	hasLeader, found := metrics["etcd_server_has_leader"]
	if err == nil && !found {
		err = errors.New("etcd_server_has_leader is missing")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.scraped[node]
	if err != nil {
		before.pending = false
		before.err = err
		s.scraped[node] = before
		return
	}
	// A load balancer may have sent the two requests to different members.
	sameMember := metrics[fmt.Sprintf(`etcd_server_id{server_id="%x"}`, header.MemberId)] == 1
	leads := sameMember && metrics["etcd_server_is_leader"] == 1
	term := header.RaftTerm
	s.scraped[node] = scrapedRole{
		at: time.Now(), term: term, hasLeader: hasLeader == 1, learner: sameMember && metrics["etcd_server_is_learner"] == 1,
	}
	followed := before.hasLeader && before.term == term
	switch known := s.leaderByTerm[term]; {
	case leads && known == 0, leads && known == unlistedLeader && !followed: // the leader may be the last to respond
		s.leaderByTerm[term] = header.MemberId
	case known == 0 && followed && hasLeader == 1: // no endpoint has claimed the term for a whole interval
		s.leaderByTerm[term] = unlistedLeader
		s.names[unlistedLeader] = "another member"
	}
}
