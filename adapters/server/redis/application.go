package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/internal/sleep"
)

// Open implements [nines/adapters/server.Opener]. With the routes Hosts and HAProxy, the application has
// one client, which knows all Sentinels or the proxy and uses the library's default timeouts and
// retries, except that it never resends a write whose outcome is unknown.
func (s *Server) Open(ctx context.Context, all []host.Place, w *host.World) (bench.Dialer, error) {
	if w.Instances != nil {
		return nil, nil
	}
	a := &application{server: s, world: w}
	for _, p := range all {
		a.servers = append(a.servers, p.ClientAt(Port))
	}
	switch s.Route {
	case route.Hosts:
		o := &goredis.FailoverOptions{MasterName: Master, PipelinePoolSize: -1, Dialer: a.connect, Password: s.Password, SentinelPassword: s.Password}
		for _, p := range all {
			o.SentinelAddrs = append(o.SentinelAddrs, p.ClientAt(SentinelPort))
		}
		a.client = goredis.NewFailoverClient(o)
	case route.HAProxy:
		at, err := s.StartProxies(ctx, all, w, host.Place{})
		if err != nil {
			return nil, err
		}
		a.client = goredis.NewClient(&goredis.Options{
			Addr: at, Password: s.Password, PipelinePoolSize: -1, OnConnect: a.connected,
			MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
		})
	default:
		return nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.front = a.client
	return a, nil
}

// Database is as in [nines/adapters/server.ClientFuncs].
func (s *Server) Database(all []host.Place) route.Database {
	db := route.Database{Scheme: route.Redis, Hosts: route.HostsOf(all), Port: Port, Password: s.Password, MasterName: Master}
	for _, p := range all {
		db.Sentinels = append(db.Sentinels, p.ClientAt(SentinelPort))
	}
	return db
}

// StartProxies is as in [nines/adapters/server.ClientFuncs]. It waits until HAProxy forwards only to the master. Until its
// first health checks, HAProxy considers all servers healthy.
func (s *Server) StartProxies(ctx context.Context, all []host.Place, w *host.World, beside host.Place) (at string, err error) {
	if s.Route != route.HAProxy {
		return "", nil
	}
	program, err := route.Find("haproxy")
	if err != nil {
		return "", err
	}
	free, err := route.Free(beside)
	if err != nil {
		return "", err
	}
	p, err := route.Start(ctx, s.Proxy(program, all, free[0]), beside, filepath.Dir(all[0].Dir), free[0], w.Log("clients"))
	if err != nil {
		return "", err
	}
	s.mu.Lock()
	s.proxies = append(s.proxies, p)
	s.mu.Unlock()
	for n := 0; n < 2*len(all); n++ {
		c := newClient(s.options(free[0], 1)) // a new connection for each check
		r, err := role(ctx, c)
		if err := errors.Join(err, c.Close()); err == nil && r == master {
			continue
		}
		n = -1
		if !sleep.For(ctx, 100*time.Millisecond) {
			return "", fmt.Errorf("haproxy does not forward to the master: %w", errors.Join(context.Cause(ctx), err))
		}
	}
	return free[0], nil
}

// application is a client for all nodes. It implements [bench.Dialer].
type application struct {
	server  *Server
	client  *goredis.Client
	world   *host.World
	servers []string     // the servers' addresses
	master  atomic.Int64 // the index of the node that the client last connected to
}

// connect dials an address and records which node the client takes for the master.
func (a *application) connect(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	a.recordMaster(address)
	return c, err
}

// connected records which node a new connection reached, even through a proxy.
func (a *application) connected(ctx context.Context, c *goredis.Conn) error {
	if info, err := c.ClientInfo(ctx).Result(); err == nil {
		a.recordMaster(info.LAddr)
	}
	return nil
}

func (a *application) recordMaster(address string) {
	if i := slices.Index(a.servers, address); i >= 0 {
		a.master.Store(int64(i))
	}
}

// Dial implements [bench.Dialer]. It ignores the node name, because the client library chooses the node
// that serves.
func (a *application) Dial(context.Context, string, uint64) (bench.Client, error) {
	s := &session{
		calls: &a.server.calls, wait: a.server.Wait, keys: a.world.Keys,
		client: func(context.Context) (*goredis.Client, error) { return a.client, nil },
	}
	return &appSession{session: s, app: a}, nil
}

// appSession is a session of the application. It implements [bench.Router].
type appSession struct {
	*session
	app  *application
	node int // the node that served the last operation, or -1
}

// Do implements [bench.Client]. The library never resends a [write], so Do retries one that Redis has
// refused, as often as the library would.
func (r *appSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	o := r.app.client.Options()
	for retries := 0; ; retries++ {
		reply, err := r.session.Do(ctx, op)
		r.node = -1 // the library does not say where a request failed, and may have tried several nodes
		if err == nil {
			r.node = int(r.app.master.Load())
		}
		if op.Kind == bench.Read || !isRefusal(err) || retries == o.MaxRetries {
			return reply, err
		}
		if !sleep.For(ctx, o.MinRetryBackoff<<retries) {
			return reply, err
		}
	}
}

// Route implements [bench.Router].
func (r *appSession) Route() bench.Route { return bench.Route{Node: r.node, Tries: 1} }
