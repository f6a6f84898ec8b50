package pg2pc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"strconv"
	"strings"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/adapters/kv"
	"nines/adapters/server/route"
	"nines/bench"
)

// Server is the adapter for two-phase commit over PostgreSQL. It is the client of the coordinators, of which one runs
// as a process on each node. All sessions with a node share one connection. It implements
// [nines/adapters/server.Server].
type Server struct {
	Config

	mu      sync.Mutex
	clients map[string]*rpc.Client     // by node name
	doubts  map[string]*inDoubtTracker // by node name
	world   *host.World
}

// New returns an adapter with the given settings.
func New(c Config) *Server {
	return &Server{Config: c, clients: make(map[string]*rpc.Client), doubts: make(map[string]*inDoubtTracker)}
}

// Open implements [nines/adapters/server.Opener]. It keeps w to report in-doubt transactions, and
// returns nil because each session uses one node.
func (s *Server) Open(_ context.Context, _ []host.Place, w *host.World) (bench.Dialer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world = w
	return nil, nil
}

// client returns the connection to a node's coordinator, and reconnects if necessary.
func (s *Server) client(ctx context.Context, at host.Place) (*rpc.Client, error) {
	s.mu.Lock()
	c := s.clients[at.Name]
	s.mu.Unlock()
	if c != nil {
		return c, nil
	}
	conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", at.ClientAt(Port))
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.clients == nil {
		return nil, errors.Join(errors.New("the clients are closed"), conn.Close())
	}
	if c = s.clients[at.Name]; c != nil { // another session connected first
		return c, conn.Close()
	}
	c = rpc.NewClient(conn)
	s.clients[at.Name] = c
	return c, nil
}

// dropClient closes and forgets a failed connection.
func (s *Server) dropClient(at host.Place, c *rpc.Client) {
	s.mu.Lock()
	if s.clients[at.Name] == c {
		delete(s.clients, at.Name)
	}
	s.mu.Unlock()
	_ = c.Close()
}

// call calls a method of a coordinator. The coordinator reports definite failures in its reply, so an
// error here is either a connection failure or an outcome that the coordinator does not know.
func (s *Server) call(ctx context.Context, at host.Place, method string, args, reply any) error {
	c, err := s.client(ctx, at)
	if err != nil {
		return fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	call := c.Go("Coordinator."+method, args, reply, make(chan *rpc.Call, 1))
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-call.Done:
	}
	if serverErr := rpc.ServerError(""); call.Error != nil && !errors.As(call.Error, &serverErr) {
		s.dropClient(at, c)
	}
	return call.Error
}

// Dial implements [nines/adapters/server.Server].
func (s *Server) Dial(_ context.Context, at host.Place, _ string, _ uint64) (bench.Client, error) {
	return &session{s, at}, nil
}

// Close implements [nines/adapters/server.Server].
func (s *Server) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var errs []error
	for _, c := range s.clients {
		errs = append(errs, c.Close())
	}
	s.clients = nil
	return errors.Join(errs...)
}

// A session is a client session with one node.
type session struct {
	server *Server
	at     host.Place
}

// Close implements [bench.Client]. The shared connection stays open.
func (*session) Close() error { return nil }

// Do implements [bench.Client].
func (s *session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	r := &Request{ID: op.Arg, Size: op.Size, Swap: op.Kind == bench.CAS}
	if op.Kind == bench.Transact {
		err := kv.ValidateTxn(op.Txn, op.Size)
		if err == nil && op.Txn.Micros[0].Kind == bench.Scan {
			err = errors.New("scans are not supported, because the keys are sharded over the nodes")
		}
		if err != nil {
			return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
		}
		r.Micros = op.Txn.Micros
	} else {
		r.Micros = []bench.Micro{{Kind: op.Kind, Key: op.Key, Arg: op.Arg, Expect: op.Expect}}
	}
	var a Answer
	err := s.server.call(ctx, s.at, "Do", r, &a)
	switch {
	case err != nil:
		return bench.Reply{}, err
	case a.Aborted, a.Rejected != "" && op.Kind == bench.Transact: // the coordinator rolled it back
		return bench.Reply{}, fmt.Errorf("%s: %w", a.Rejected, bench.ErrAborted)
	case a.Rejected != "":
		return bench.Reply{}, fmt.Errorf("%s: %w", a.Rejected, bench.ErrRejected)
	case op.Kind == bench.Transact:
		return bench.Reply{Txn: &bench.TxnReply{Found: a.Found}}, nil
	case op.Kind == bench.Write:
		return bench.Reply{}, nil
	}
	return bench.Reply{Value: a.Found[0].Value}, nil
}

// Status implements [nines/adapters/server.Server]. Each node is the leader of its own shard.
func (s *Server) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	var names []string
	if err := s.call(ctx, at, "Prepared", 0, &names); err != nil {
		return bench.Status{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.doubts[at.Name]
	if d == nil {
		d = &inDoubtTracker{since: make(map[string]time.Time)}
		s.doubts[at.Name] = d
	}
	out := bench.Status{Up: true, Leader: at.Name, Term: 1, InDoubt: len(names)}
	for _, n := range names {
		_, locks := parseGID(n)
		out.Locks += locks
	}
	for _, e := range d.update(names, time.Now()) {
		if s.world != nil && e.Took >= s.world.Timing.Heartbeat {
			e.Node = at.Name
			s.world.Events(time.Now(), e)
		}
	}
	return out, nil
}

// inDoubtTracker records when each prepared branch on a server was first seen.
type inDoubtTracker struct{ since map[string]time.Time }

// update takes the branches that are currently prepared, and returns an event for each one that has been
// resolved.
func (d *inDoubtTracker) update(names []string, now time.Time) (over []bench.Event) {
	still := make(map[string]time.Time)
	for _, n := range names {
		if still[n] = d.since[n]; still[n].IsZero() {
			still[n] = now
		}
	}
	for n, since := range d.since {
		if _, waits := still[n]; !waits {
			txn, locks := parseGID(n)
			over = append(over, bench.Event{Kind: bench.EventInDoubt, Txn: txn, Took: now.Sub(since), Locks: locks})
		}
	}
	d.since = still
	return over
}

// parseGID returns the client's transaction number and the number of locks from the name of a prepared
// branch.
func parseGID(name string) (txn uint64, locks int) {
	id, held, _ := strings.Cut(name, "/")
	txn, _ = strconv.ParseUint(id[strings.LastIndexByte(id, '-')+1:], 10, 64)
	locks, _ = strconv.Atoi(held)
	return txn, locks
}

// Database is as in [nines/adapters/server.ClientFuncs]. The servers share no data, so an application gets the first.
func (*Server) Database(all []host.Place) route.Database {
	return route.Database{Scheme: route.PostgreSQL, Hosts: route.HostsOf(all[:1]), Port: serverPort, User: User, Name: "postgres", Query: "sslmode=disable"}
}
