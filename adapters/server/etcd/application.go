package etcd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/bench"
)

// Open implements [nines/adapters/server.Opener]. With the route Hosts, the application has one client
// for all nodes, with the library's default reconnection and retries.
func (s *Server) Open(_ context.Context, all []host.Place, w *host.World) (bench.Dialer, error) {
	s.revisions = w != nil && w.Watches
	if s.Route != route.Hosts {
		return nil, nil
	}
	cfg := clientv3.Config{Logger: zap.NewNop(), TLS: s.Access.TLS}
	cfg.DialOptions = append(s.dialOptions(), grpc.WithChainUnaryInterceptor(recordDelivery))
	for _, p := range all {
		cfg.Endpoints = append(cfg.Endpoints, s.url(p))
	}
	c, err := clientv3.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("client of all nodes: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients[allNodes] = c
	return &application{s, c, w, all}, nil
}

// allNodes is the key of the application's client in Server.clients. No node has this name.
const allNodes = ""

// application is a client for all nodes. It implements [bench.Dialer].
type application struct {
	server *Server
	client *clientv3.Client
	world  *host.World
	all    []host.Place
}

// Dial implements [bench.Dialer]. It ignores the node name, because the client library chooses the node that serves.
func (a *application) Dial(_ context.Context, _ string, _ uint64) (bench.Client, error) {
	s := &session{client: a.client, keys: a.world.Keys, stale: a.server.Reads == Serializable, revisions: a.world.Watches}
	return &appSession{session: s, app: a}, nil
}

// appSession is a session of the application. It implements [bench.Router].
type appSession struct {
	*session
	app  *application
	node int // the node that got the last request, or -1
}

// Do implements [bench.Client].
func (r *appSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	ctx, request := trackDelivery(ctx)
	reply, err := r.session.Do(ctx, op)
	node := request.node(r.app.all)
	if err == nil {
		node = cmp.Or(r.app.server.memberName(r.member), node)
	}
	r.node = slices.Index(r.app.world.Nodes, node)
	return reply, err
}

// Route implements [bench.Router].
func (r *appSession) Route() bench.Route { return bench.Route{Node: r.node, Tries: 1} }

// memberName returns the name of a member's node, or "" if no status has named it.
func (s *Server) memberName(member uint64) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.names[member]
}

// Database is as in [nines/adapters/server.ClientFuncs].
func (*Server) Database(all []host.Place) route.Database {
	return route.Database{Scheme: route.Etcd, Hosts: route.HostsOf(all), Port: ClientPort}
}
