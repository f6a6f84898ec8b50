// Package httpclient is the http protocol of system files: each operation is a request that the file
// gives as a template.
//
// The client replaces a connection on which a request times out in silence. HTTPS uses HTTP/2 if the server offers it.
// It follows the redirects 301, 307 and 308, and for reads also 302 and 303.
//
// This package is an implementation detail of nines.
package httpclient

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/internal/httppool"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/suggest"
)

// A Client sends the requests of a system file. It implements [wire.Client].
type Client struct {
	config                   wire.Config
	read, write, cas, delete *request // cas and delete may be nil
	health                   *request // nil for HEAD /
	keyed                    bool     // a read returns the value that a write gave its key
	rejected                 []*selector
	tls                      *tls.Config // nil for plain HTTP
	authorization            string
	limiter                  reconnect.Limiter
	vars                     atomic.Pointer[map[string]string]
	keyStart                 func(key uint64) string // nil unless the file declares shards

	mu      sync.Mutex
	pools   map[string]*httppool.Pool  // by node address; redirects may lead only to these addresses
	written map[string]map[uint64]bool // the keys to delete from an existing cluster, by prefix
}

// New validates the configuration and returns its client.
func New(c wire.Config) (_ *Client, err error) {
	h := &Client{config: c, pools: make(map[string]*httppool.Pool), written: make(map[string]map[uint64]bool)}
	h.SetVars(nil)
	if c.Database != "" {
		return nil, errors.New("database: the http protocol has none: put the name in the requests")
	}
	if err := errors.Join(h.compileRequests(), h.configureAccess()); err != nil {
		return nil, err
	}
	if text := c.Settings["endpoints"]; text != "" {
		site, err := endpoints.Parse(text)
		if err != nil {
			return nil, err
		}
		h.AllowRedirects(site.Places())
	}
	return h, nil
}

// configureAccess sets up TLS and authentication.
func (c *Client) configureAccess() (err error) {
	for _, name := range slices.Sorted(maps.Keys(c.config.Options)) {
		if name != "tls" {
			return fmt.Errorf("options: %w", suggest.Unknown("option", name, []string{"tls"}))
		}
	}
	if c.config.User != "" || c.config.Password != "" {
		c.authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte(c.config.User+":"+c.config.Password))
	}
	switch mode := c.config.Options["tls"]; mode {
	case "", "false":
	case "true", "skip-verify":
		c.tls = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: mode == "skip-verify"}
	default:
		return fmt.Errorf("options: tls: %q: want true, false or skip-verify", mode)
	}
	e := c.config.Existing
	if e == nil {
		return nil
	}
	if value := e.Getenv("NINES_HTTP_AUTHORIZATION"); value != "" {
		c.authorization = value
	}
	if !e.TLS && c.tls == nil {
		return endpoints.NoTLS("NINES_HTTP_", "https://", e.Getenv)
	}
	c.tls, err = endpoints.TLS("NINES_HTTP_", e.Getenv) // skip-verify is only for clusters that nines starts
	return err
}

// scheme returns the scheme of the nodes' URLs and its default port.
func (c *Client) scheme() (name string, port int) {
	if c.tls != nil {
		return "https", 443
	}
	return "http", 80
}

// AllowRedirects makes the nodes known as targets of redirects.
func (c *Client) AllowRedirects(nodes []host.Place) {
	for _, at := range nodes {
		c.route(at)
	}
}

// route returns the address of a node and the connection pool that its sessions share.
func (c *Client) route(at host.Place) route {
	_, port := c.scheme()
	address := c.config.Address(at, port)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pools[address] == nil {
		c.pools[address] = c.newPool()
	}
	return route{address, c.pools[address]}
}

// SetVars takes the values that the setup steps have captured.
func (c *Client) SetVars(vars map[string]string) { c.vars.Store(&vars) }

// Supports implements [wire.Client].
func (c *Client) Supports(kind bench.Kind) bool {
	return kind == bench.Read && c.read != nil || kind == bench.Write && c.write != nil || kind == bench.CAS && c.cas != nil
}

// Keyed reports whether the write carries a key and a value, and the read a key. Only those of an application may not.
func (c *Client) Keyed() bool { return c.keyed }

// Absence describes the read of a [Client.Keyed] application that finds no value.
func (c *Client) Absence() string {
	response := "a body that matches read.absent"
	if status := c.read.absent.status; status != 0 {
		response = fmt.Sprintf("status %d", status)
	}
	return fmt.Sprintf("%s %s responds with %s", c.read.method, c.config.Read.Path, response)
}

// Setup implements [wire.Client]. It creates nothing.
func (c *Client) Setup(_ context.Context, nodes []host.Place) error {
	c.AllowRedirects(nodes)
	return nil
}

// Dial implements [wire.Client].
func (c *Client) Dial(_ context.Context, at host.Place, keys string, _ uint64) (bench.Client, error) {
	return &session{client: c, route: c.route(at), prefix: c.KeyPrefix(keys)}, nil
}

// Ping implements [wire.Client]. Without a request for that, any response to HEAD / counts, whatever its status.
func (c *Client) Ping(ctx context.Context, at host.Place) error {
	to := c.route(at)
	if c.health != nil {
		_, err := (&session{client: c, route: to}).exchange(ctx, c.health, &bench.Op{Kind: bench.Read})
		return err
	}
	_, err := c.roundTrip(ctx, to.pool, c.url(to.address, "/"), &message{method: http.MethodHead})
	return err
}

// Query implements [wire.Client].
func (*Client) Query(context.Context, host.Place, string) (string, error) {
	return "", fmt.Errorf("the http protocol has no queries: use get, post or put: %w", errors.ErrUnsupported)
}

// Close implements [wire.Client].
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, pool := range c.pools {
		pool.Close()
	}
	return nil
}
