// Package amqpclient is the client of brokers that speak AMQP 0-9-1, with RabbitMQ's publisher confirms and
// quorum queues. It supports only the workload messages.
//
// This package is an implementation detail of nines.
package amqpclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/messaging"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire"
	"nines/bench"
)

const (
	defaultPort, defaultTLSPort = 5672, 5671
	// envPrefix starts the names of the variables with the credentials of an existing cluster.
	envPrefix = "NINES_AMQP_"
	// ownQueue is the queue in a cluster that nines has started.
	ownQueue = "nines"
)

// Client implements [wire.Client]. The sessions with a node publish through one connection, as they would in
// an application. Each consumer has its own.
type Client struct {
	config wire.Config
	login  login
	nodes  int // 0 if unknown
	ctx    context.Context
	cancel context.CancelFunc
	tasks  sync.WaitGroup

	ledger       footprint.Ledger // the zero value unless the cluster is an existing one
	declarations atomic.Int64     // the requests that may have created the queue

	mu       sync.Mutex
	links    map[linkKey]*link
	declared string // the name of the queue, once it has been created
	removed  bool
}

// New returns a client. It has no options, and the database is the virtual host.
func New(c wire.Config) (*Client, error) {
	for name := range c.Options {
		return nil, fmt.Errorf("option %q: the protocol amqp has no options", name)
	}
	l := login{user: c.User, password: c.Password, vhost: c.Database, timeout: c.LoginTimeout()}
	if e := c.Existing; e != nil {
		l.user, l.password = cmp.Or(e.Getenv(envPrefix+"USER"), l.user), cmp.Or(e.Getenv(envPrefix+"PASSWORD"), l.password)
		if l.vhost = cmp.Or(e.Getenv(envPrefix+"VHOST"), l.vhost); e.TLS {
			var err error
			if l.tls, err = endpoints.TLS(envPrefix, e.Getenv); err != nil {
				return nil, err
			}
		}
	}
	client := &Client{config: c, login: l, links: make(map[linkKey]*link)}
	if c.Existing != nil {
		client.ledger = footprint.LedgerOf("amqp")
	}
	client.ctx, client.cancel = context.WithCancel(context.Background())
	return client, nil
}

// Attach tells the client how many replicas the queue needs.
func (c *Client) Attach(w *host.World) error {
	c.nodes = len(w.Nodes)
	return nil
}

// loginTo returns the address and the credentials for a node. The user and the virtual host of its URL take
// precedence.
func (c *Client) loginTo(at host.Place) login {
	l, port := c.login, defaultPort
	if l.tls != nil {
		port = defaultTLSPort
	}
	if l.address = c.config.Address(at, port); at.ConnString != "" {
		u, _ := url.Parse(at.ConnString) // package endpoints has parsed it
		l.user, l.vhost = cmp.Or(u.User.Username(), l.user), cmp.Or(strings.TrimPrefix(u.Path, "/"), l.vhost)
	}
	return l
}

// queueOf returns the name of the queue for a key prefix.
func (c *Client) queueOf(keys string) string {
	if c.config.Existing == nil {
		return ownQueue
	}
	return messaging.QueueName(keys)
}

// KeyPrefix returns the name of the queue.
func (c *Client) KeyPrefix(keys string) string { return c.queueOf(keys) }

// Supports implements [wire.Client].
func (*Client) Supports(kind bench.Kind) bool { return kind == bench.Write || kind == bench.Receive }

// Setup implements [wire.Client].
func (c *Client) Setup(ctx context.Context, nodes []host.Place) error {
	return c.Prepare(ctx, nodes[0], "")
}

// Dial implements [wire.Client].
func (c *Client) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	return &session{client: c, at: at, keys: keys}, nil
}

// Ping implements [wire.Client]. It needs no permission, and creates nothing.
func (c *Client) Ping(ctx context.Context, at host.Place) error { return c.request(ctx, at, ping) }

func ping(ch *amqp.Channel) error { return ch.Qos(1, 0, false) }

// Describe names the user and the virtual host, for the advice about permissions.
func (c *Client) Describe(at host.Place, e *refusal.Endpoint) {
	l := c.loginTo(at).withDefaults()
	e.User = l.user
	e.Scope = l.vhost
}

// Query implements [wire.Client]. Its only statement is declare, which creates the queue before the leader
// check needs it.
func (c *Client) Query(ctx context.Context, at host.Place, query string) (string, error) {
	if strings.TrimSpace(query) != "declare" {
		return "", fmt.Errorf("the only query of the protocol amqp is declare: %w", errors.ErrUnsupported)
	}
	return ownQueue, c.Prepare(ctx, at, "")
}

// A linkKey identifies a shared connection.
type linkKey struct {
	node  string
	quiet bool // it never publishes, so the broker never blocks it
}

// linkTo returns the connection through which the sessions publish to a node.
func (c *Client) linkTo(ctx context.Context, at host.Place) (*link, error) {
	return c.sharedLink(ctx, at, linkKey{node: at.Name})
}

// sharedLink returns a shared connection, and replaces one that has failed.
func (c *Client) sharedLink(ctx context.Context, at host.Place, key linkKey) (*link, error) {
	c.mu.Lock()
	l := c.links[key]
	if (l == nil || l.spent()) && c.ctx.Err() == nil {
		l = c.connect(at)
		c.links[key] = l
	}
	c.mu.Unlock()
	if l == nil {
		return nil, errClosed
	}
	return l, l.await(ctx)
}

// request runs do through a node, also during a resource alarm. It may run it twice. It opens a second
// connection only if the first is blocked, because the user may be allowed few.
func (c *Client) request(ctx context.Context, at host.Place, do func(*amqp.Channel) error) error {
	l, err := c.linkTo(ctx, at)
	if err == nil {
		err = l.request(ctx, do)
	}
	if !errors.Is(err, errBlocked) {
		return err
	}
	if l, err = c.sharedLink(ctx, at, linkKey{node: at.Name, quiet: true}); err != nil {
		return err
	}
	return l.request(ctx, do)
}

var errClosed = errors.New("the client is closed")

// connect starts a connection. The caller holds c.mu, and the client is not closed.
func (c *Client) connect(at host.Place) *link {
	l := newLink(c.ctx)
	c.tasks.Go(func() { l.run(c.loginTo(at)) })
	return l
}

// Close implements [wire.Client].
func (c *Client) Close() error {
	c.mu.Lock()
	c.cancel()
	c.mu.Unlock()
	c.tasks.Wait()
	return nil
}
