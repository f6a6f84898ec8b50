package mongoclient

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/description"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/topology"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/xoptions"

	"nines/adapters/server/wire/database"
)

// A pool implements [database.Pool] with a direct connection to one node.
//
// After most errors, the driver holds all requests until its next heartbeat, at least 500 ms after the
// previous one. That wait would count as downtime of the server, so the pool starts a new client instead.
type pool struct {
	*config
	address string
	dial    database.DialFunc
	size    int
	stopped context.Context // canceled by Close
	stop    context.CancelFunc

	mu      sync.Mutex
	current *client
	lanes   map[lane]*pool
	closing sync.WaitGroup
}

func newPool(c *config, address string, dial database.DialFunc, size int) *pool {
	p := &pool{config: c, address: address, dial: dial, size: size, lanes: make(map[lane]*pool)}
	p.stopped, p.stop = context.WithCancel(context.Background())
	return p
}

// A client is a client of the driver, which is used until it loses its server.
type client struct {
	*mongo.Client
	started time.Time
	settled chan struct{} // closed when the first heartbeat has ended
	failure atomic.Pointer[error]
	users   sync.WaitGroup
	conns   *established
}

// restartInterval limits how often a pool starts a client.
const restartInterval = 20 * time.Millisecond

func (p *pool) start() (*client, error) {
	c := &client{started: time.Now(), settled: make(chan struct{}), conns: newEstablished()}
	settle := sync.OnceFunc(func() { close(c.settled) })
	monitor := &event.ServerMonitor{ServerDescriptionChanged: func(e *event.ServerDescriptionChangedEvent) {
		err := errStateChanged
		if e.NewDescription.Kind != unknownKind {
			err = p.check(e.NewDescription)
		}
		if err != nil {
			c.failure.CompareAndSwap(nil, &err)
		}
		settle()
	}, ServerHeartbeatFailed: func(e *event.ServerHeartbeatFailedEvent) {
		c.failure.CompareAndSwap(nil, &e.Failure)
		settle()
	}}
	// Of the user's options, those for discovery, timeouts, pools and retries are left out.
	o := options.Client().SetHosts([]string{p.address}).SetDirect(true).SetAppName("nines").SetDialer(p.dial).
		SetRetryReads(false).SetRetryWrites(false).SetMaxAdaptiveRetries(0).
		SetMaxPoolSize(uint64(p.size)).SetMaxConnecting(uint64(p.size)).SetMaxConnIdleTime(p.maxIdle).
		SetConnectTimeout(p.loginTimeout).SetServerMonitoringMode(options.ServerMonitoringModePoll).SetHeartbeatInterval(time.Hour).
		SetServerMonitor(monitor).SetMonitor(&event.CommandMonitor{Started: markSent, Failed: stopRetries}).
		SetPoolMonitor(&event.PoolMonitor{Event: c.conns.observe})
	o.Auth, o.TLSConfig, o.WriteConcern, o.ReadConcern = p.auth, p.tls, p.given.WriteConcern, p.given.ReadConcern
	o.Compressors, o.DisableOCSPEndpointCheck = p.given.Compressors, p.given.DisableOCSPEndpointCheck
	o.ReadPreference = readpref.PrimaryPreferred() // any member serves the reads that do not ask for the primary
	cfg, err := topology.NewConfig(o, nil)         // the client keeps the cluster time itself
	if err != nil {
		return nil, err
	}
	node, err := topology.New(cfg)
	if err != nil {
		return nil, err
	}
	if err := xoptions.SetInternalClientOptions(o, "deployment", member{node}); err != nil {
		return nil, err
	}
	c.Client, err = mongo.Connect(o)
	return c, err
}

// A member is a direct connection that keeps the read preference primary, so that the server itself refuses
// such a read once it has stepped down. On an ordinary direct connection, the driver replaces primary with
// primaryPreferred, and its stable API has no option to prevent that.
type member struct{ *topology.Topology }

func (member) Kind() description.TopologyKind { return description.TopologyKindReplicaSet }

// The driver's kinds of servers.
const (
	unknownKind    = "Unknown" // the driver sends it no requests
	standaloneKind = "Standalone"
)

var errStateChanged = errors.New("the connection was lost, or the node has changed its state")

// acquire returns the current client. The caller calls users.Done.
func (p *pool) acquire() (*client, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped.Err() != nil {
		return nil, mongo.ErrClientDisconnected
	}
	if c := p.current; c != nil && c.unusable() {
		p.retire()
	}
	if p.current == nil {
		c, err := p.start()
		if err != nil {
			return nil, err
		}
		p.current = c
	}
	p.current.users.Add(1)
	return p.current, nil
}

// unusable reports whether the client is due to be replaced.
func (c *client) unusable() bool {
	return c.failure.Load() != nil && time.Since(c.started) >= restartInterval
}

// disconnectTimeout limits the request that ends a client's sessions on the server.
const disconnectTimeout = 500 * time.Millisecond

// retire closes the current client once its requests have ended. The caller holds the lock.
func (p *pool) retire() {
	c := p.current
	p.current = nil
	p.closing.Go(func() {
		c.users.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), disconnectTimeout)
		defer cancel()
		if c.failure.Load() != nil {
			cancel()
		}
		_ = c.Disconnect(ctx) // it closes the connections in any case
	})
}

// with invokes the callback with a client that has reached the node. An error counts as a rejection
// unless a command was sent.
func (p *pool) with(ctx context.Context, use func(context.Context, *mongo.Client) error) error {
	c, err := p.acquire()
	if err != nil {
		return database.Rejected(err)
	}
	defer c.users.Done()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(p.stopped, func() { cancel(nil) })()
	select {
	case <-c.settled:
	case <-ctx.Done():
		return database.Rejected(context.Cause(ctx))
	}
	r := &request{cancel: cancel}
	for {
		if failure := c.failure.Load(); failure != nil {
			return database.Rejected(shorten(*failure))
		}
		err = shorten(use(context.WithValue(ctx, requestKey{}, r), c.Client))
		if r.sent.Load() {
			return err
		}
		if !c.conns.await(ctx, err) {
			return database.Rejected(err)
		}
	}
}

// A request is what the command monitor finds in a context, under requestKey.
type request struct {
	sent   atomic.Bool
	cancel context.CancelCauseFunc
}

type requestKey struct{}

func markSent(ctx context.Context, _ *event.CommandStartedEvent) {
	if r, ok := ctx.Value(requestKey{}).(*request); ok {
		r.sent.Store(true)
	}
}

// stopRetries ends a request whose commit or abort has failed. Even with retries off, the driver would send
// those again without a pause until the deadline, although a demoted node refuses them all.
func stopRetries(ctx context.Context, e *event.CommandFailedEvent) {
	if r, ok := ctx.Value(requestKey{}).(*request); ok && (e.CommandName == "commitTransaction" || e.CommandName == "abortTransaction") {
		r.cancel(e.Failure)
	}
}

// background runs a task that Close cancels and waits for.
func (p *pool) background(timeout time.Duration, task func(context.Context)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped.Err() != nil {
		return
	}
	p.closing.Go(func() {
		ctx, cancel := context.WithTimeout(p.stopped, timeout)
		defer cancel()
		task(ctx)
	})
}

// Close implements [database.Pool]. It cancels the requests in flight.
func (p *pool) Close() {
	p.stop()
	p.mu.Lock()
	if p.current != nil {
		p.retire()
	}
	for _, lane := range p.lanes {
		p.closing.Go(lane.Close)
	}
	p.mu.Unlock()
	p.closing.Wait()
}
