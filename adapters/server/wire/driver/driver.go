// Package driver is the client that runs the user's own program, which wraps a client library and speaks
// JSON lines. Each node has one driver process, which serves all sessions with that node. A driver that
// exits, hangs or violates the protocol fails all operations with [bench.ErrFatal], so that it is not
// measured as an outage of the system.
//
// This package is an implementation detail of nines.
package driver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"

	"nines/adapters/host"
	"nines/adapters/server/internal/jsonlines"
	"nines/adapters/server/wire"
	"nines/bench"
)

// A Client is the drivers of one cluster. It implements [wire.Client].
type Client struct {
	config   wire.Config
	limits   limits
	calls    *jsonlines.Calls
	ctx      context.Context // canceled by Close
	cancel   context.CancelFunc
	monitors sync.WaitGroup
	cleaning atomic.Bool             // cleanup has begun, so hang detection must write no more keys
	stored   keySet                  // the keys to delete from an existing cluster
	keyStart func(key uint64) string // nil unless the file declares shards

	// For the workload messages:
	messages  bool
	keys      string
	published atomic.Bool // the queue may exist

	mu      sync.Mutex
	nodes   []host.Place
	drivers map[string]*process // by node name
}

// New returns a client that starts each driver when it is first needed.
func New(config wire.Config) (*Client, error) {
	if len(config.Driver) == 0 {
		return nil, errors.New("driver: the command is empty")
	}
	c := &Client{config: config, limits: defaultLimits(), calls: jsonlines.NewCalls(), drivers: make(map[string]*process)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c, nil
}

// Attach gives the client the nodes that it lists in the init request.
func (c *Client) Attach(w *host.World) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes, c.messages, c.keys = w.Site.Places(), w.Messages, w.Keys
	return nil
}

// Supports implements [wire.Client].
func (*Client) Supports(kind bench.Kind) bool {
	return jsonlines.Supports(kind) || kind == bench.Receive
}

// Setup implements [wire.Client]. It starts the drivers, so that no operation waits for that.
func (c *Client) Setup(ctx context.Context, nodes []host.Place) error {
	for _, at := range nodes {
		p, err := c.driver(ctx, at)
		if err == nil && c.messages { // the driver creates the queue when it is first used
			_, err = c.brokerSession(p, c.keys, 0).Do(ctx, &bench.Op{Kind: bench.Read})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Dial implements [wire.Client].
func (c *Client) Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error) {
	p, err := c.driver(ctx, at)
	if err != nil {
		return nil, err
	}
	p.keys.Store(&keys)
	if c.messages {
		return c.brokerSession(p, keys, session), nil
	}
	if c.config.Existing != nil {
		return trackedSession{p.session(keys, session), &c.stored}, nil
	}
	return p.session(keys, session), nil
}

// pingKey is a key that is never written.
const pingKey = 1<<64 - 1

// Ping implements [wire.Client] with a read. A driver is not started before its node's port is open,
// because many client libraries fail if their first connection is refused. For a broker, an open port is
// enough.
func (c *Client) Ping(ctx context.Context, at host.Place) error {
	c.mu.Lock()
	started := c.drivers[at.Name] != nil
	c.mu.Unlock()
	if (!started || c.messages) && c.config.Port != 0 {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", c.address(at))
		if err != nil {
			return err
		}
		_ = conn.Close() // nothing was sent
	}
	p, err := c.driver(ctx, at)
	if err != nil || c.messages {
		return err
	}
	_, err = p.session(p.prefix(), 0).Do(ctx, &bench.Op{Kind: bench.Read, Key: pingKey})
	return err
}

// Query implements [wire.Client].
func (*Client) Query(context.Context, host.Place, string) (string, error) {
	return "", fmt.Errorf("a driver has no queries, so use get or command: %w", errors.ErrUnsupported)
}

// Close implements [wire.Client]. It kills the drivers, and returns the failure of any of them.
func (c *Client) Close() error {
	c.mu.Lock()
	c.cancel() // no further driver starts
	c.mu.Unlock()
	c.monitors.Wait()
	for _, p := range c.drivers {
		c.checkResponded(p, c.limits.atEnd)
		p.stop()
	}
	return c.calls.Err()
}

// driver returns the driver of a node, once it has responded to init.
func (c *Client) driver(ctx context.Context, at host.Place) (*process, error) {
	c.mu.Lock()
	p := c.drivers[at.Name]
	if p == nil && c.ctx.Err() == nil {
		init := c.initFields(at)
		p = c.start(at.Name, init, c.calls)
		c.drivers[at.Name] = p
		c.monitors.Go(func() { c.monitor(p, init) })
	}
	c.mu.Unlock()
	if p == nil {
		return nil, errors.New("the drivers have been stopped")
	}
	return p, p.awaitInit(ctx)
}

// address returns the host:port of a node, or only its host if no port is known.
func (c *Client) address(at host.Place) string {
	if c.config.Port == 0 {
		return at.Client
	}
	return at.ClientAt(strconv.Itoa(c.config.Port))
}

// initFields returns the fields of the init request for the driver of a node.
func (c *Client) initFields(at host.Place) []byte {
	names, addresses := []string{at.Name}, map[string]string{at.Name: c.address(at)}
	if c.nodes != nil {
		names = nil
	}
	for _, n := range c.nodes {
		names, addresses[n.Name] = append(names, n.Name), c.address(n)
	}
	orEmpty := func(m map[string]string) map[string]string {
		if m == nil {
			return map[string]string{}
		}
		return m
	}
	object, _ := json.Marshal(map[string]any{ // marshaling strings cannot fail
		"node_id": at.Name, "node_ids": names, "addresses": addresses,
		"user": c.config.User, "password": c.config.Password, "database": c.config.Database,
		"options": orEmpty(c.config.Options), "settings": orEmpty(c.config.Settings),
	})
	return append([]byte{','}, object[1:len(object)-1]...)
}
