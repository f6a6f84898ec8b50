package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"nines/adapters/host"
	"nines/bench"
)

// rejectedByLearner reports whether a learner has rejected a request, which it does before it handles it. It serves
// only Status and serializable reads (isRPCSupportedForLearner in etcd's v3rpc package). The status code differs
// between releases.
func rejectedByLearner(err error) bool {
	return err != nil && strings.Contains(err.Error(), rpctypes.ErrorDesc(rpctypes.ErrGRPCNotSupportedForLearner))
}

// roleLifetime is how long a node counts as a learner without saying so again.
const roleLifetime = time.Second

// A router sends the requests for a learner to a voting member, as an application's client does.
type router struct {
	mu    sync.Mutex
	nodes []routedNode
}

type routedNode struct {
	host.Place
	learnerUntil time.Time
	served       time.Time // when it last served a request
}

// node returns the entry of a node, which it adds if necessary. The caller holds r.mu.
func (r *router) node(at host.Place) *routedNode {
	for i := range r.nodes {
		if r.nodes[i].Name == at.Name {
			return &r.nodes[i]
		}
	}
	r.nodes = append(r.nodes, routedNode{Place: at})
	return &r.nodes[len(r.nodes)-1]
}

// setLearner records whether a node has just responded as a learner. One that is down must fail its own requests.
func (r *router) setLearner(at host.Place, learner bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n := r.node(at)
	n.learnerUntil = time.Time{}
	if learner {
		n.learnerUntil = time.Now().Add(roleLifetime)
	}
}

func (r *router) isLearner(at host.Place) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Now().Before(r.node(at).learnerUntil)
}

// send calls request for a node, or for a voting member if that node is a learner.
func (r *router) send(at host.Place, request func(to host.Place) error) error {
	if !r.isLearner(at) {
		if err := r.try(at, request); !rejectedByLearner(err) {
			return err
		}
	}
	return r.forward(at, request)
}

// forward tries the voting members until one may have handled the request. It starts with the one that served a
// request last, so that the failure of another member does not look like the learner's.
func (r *router) forward(learner host.Place, request func(to host.Place) error) error {
	r.mu.Lock()
	nodes := slices.Clone(r.nodes)
	r.mu.Unlock()
	slices.SortStableFunc(nodes, func(a, b routedNode) int { return b.served.Compare(a.served) })
	err := fmt.Errorf("the node is a learner, and no other endpoint is a voting member: %w", bench.ErrRejected)
	for _, n := range nodes {
		if n.Name == learner.Name || r.isLearner(n.Place) {
			continue
		}
		if err = r.try(n.Place, request); !errors.Is(err, bench.ErrRejected) {
			break
		}
	}
	return err
}

// try calls request for one node, and records what the result says about that node.
func (r *router) try(to host.Place, request func(to host.Place) error) error {
	err := request(to)
	if rejectedByLearner(err) {
		r.setLearner(to, true)
	}
	if err == nil {
		r.mu.Lock()
		r.node(to).served = time.Now()
		r.mu.Unlock()
	}
	return err
}

// A routedSession is a session with a node that may be a learner.
type routedSession struct {
	*session
	server *Server
	home   host.Place
}

// Do implements [bench.Client].
func (s routedSession) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	if s.stale && op.Kind == bench.Read {
		return s.session.Do(ctx, op)
	}
	err = s.server.router.send(s.home, func(to host.Place) (err error) {
		through := *s.session
		if to.Name != s.home.Name {
			if through.client, err = s.server.client(to); err != nil {
				return err
			}
		}
		r, err = through.Do(ctx, op)
		return err
	})
	return r, err
}

// loginAtVoter returns a token for a learner, which accepts the tokens of its cluster but issues none.
func (s *Server) loginAtVoter(ctx context.Context, learner host.Place) (token string, err error) {
	err = s.router.forward(learner, func(to host.Place) error {
		c, err := s.client(to)
		if err != nil {
			return err
		}
		request := &pb.AuthenticateRequest{Name: s.Access.User, Password: s.Access.Password}
		got, err := pb.NewAuthClient(c.ActiveConnection()).Authenticate(ctx, request)
		if err != nil {
			return classify(err)
		}
		token = got.Token
		return nil
	})
	return token, err
}
