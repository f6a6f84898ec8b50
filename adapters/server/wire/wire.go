// Package wire is the boundary between a system file and the clients that speak the wire protocols. Each
// protocol is a package with a constructor, New(wire.Config), whose result implements [Client]. The
// constructor validates the configuration. It is also called while a run is planned, so it must not
// connect to anything or start a process.
//
// This package is an implementation detail of nines.
package wire

import (
	"context"
	"net"
	"strconv"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/bench"
)

// Config is the client section of a system file, with the settings filled in.
type Config struct {
	Protocol string // "" if Driver is set
	Port     int    // 0 selects the protocol's default port

	User, Password, Database string
	// Options are specific to the protocol. The constructor rejects those that it does not know.
	Options map[string]string

	// Read, Write, CAS and Delete are the requests of the http protocol. Each is nil if the file has none.
	Read, Write, CAS, Delete *Request
	// Rejected lists the HTTP responses which guarantee that a request had no effect.
	Rejected []Response

	// Application marks the requests of a scenario's application. Each may be missing, and need not carry a key or a value.
	Application bool
	// Health, if set, is the request with which the http protocol pings.
	Health *Request
	// Dial, if set, opens the connections of the http protocol.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	// Driver is the command line of the user's driver, which runs in Dir.
	Driver []string
	// Dir is the directory of the system file, or "" for a built-in system.
	Dir string
	// Settings are the effective settings of the system.
	Settings map[string]string
	// Secret is the value of .Secret in requests.
	Secret string
	// Vars has a sample for each value of .Vars that the setup steps will capture. The client gets them through SetVars.
	Vars map[string]string
	// Existing is nil unless the nodes belong to a cluster that nines did not start.
	Existing *Existing
}

// Existing says how to access a cluster that nines did not start.
type Existing struct {
	TLS      bool // the endpoints have a scheme that implies TLS
	ReadOnly bool // the client must create nothing
	// AcceptUnknownRole lets the client write to a server that may be a replica.
	AcceptUnknownRole bool
	Getenv            func(name string) string // looks up credentials
	Timeout           time.Duration            // the client timeout of a request; 0 for the default
}

// Endpoints returns the nodes of an existing cluster, or nil if they are pods.
func (c *Config) Endpoints() []host.Place {
	site, err := endpoints.Parse(c.Settings["endpoints"])
	if err != nil {
		return nil
	}
	return site.Places()
}

// LoginTimeout returns the limit on a whole login.
func (c *Config) LoginTimeout() time.Duration {
	const least = 10 * time.Second
	if c.Existing == nil {
		return least
	}
	return max(least, c.Existing.Timeout)
}

// Address returns the host:port at which a node serves clients. defaultPort applies if neither the place
// nor the configuration has a port.
func (c *Config) Address(at host.Place, defaultPort int) string {
	if c.Port != 0 {
		defaultPort = c.Port
	}
	return at.ClientAt(strconv.Itoa(defaultPort))
}

// Host returns an address without its port.
func Host(address string) string {
	if h, _, err := net.SplitHostPort(address); err == nil {
		return h
	}
	return address
}

// A Request is an HTTP request for one kind of operation. Path, Body and the values of Headers are the
// text of templates; see [ParseTemplate] and [Operation].
type Request struct {
	Method, Path, Body string
	Headers            map[string]string
	// Match is a regular expression that the body of a successful response must match, or "". For a
	// read, its first group captures the value.
	Match string
	// JSON is the path of the value in the response to a read, such as kvs.0.value, or "".
	JSON string
	// Absent is the response which means that the key does not exist, or nil.
	Absent *Response
	// Conflict is the response to a compare-and-swap that found another value, or nil.
	Conflict *Response
}

// A Response selects HTTP responses.
type Response struct {
	Status int    // 0 for any
	Match  string // a regular expression for the body; "" for any
	Unless string // a regular expression that the body must not match, or ""
}

// An Operation is the data for the templates of a [Request].
type Operation struct {
	Key, Value string
	Prefix     string // the beginning of all keys of this trial or watch
	Expected   string // the value that a compare-and-swap replaces
	Settings   map[string]string
	Secret     string
	Vars       map[string]string // what the setup steps have captured
}

// A Client accesses the nodes of one cluster. It is safe for concurrent use.
//
// It may also have the functions of [nines/adapters/server.ClientFuncs]. Open is called after Setup.
type Client interface {
	// Supports reports whether sessions can perform a kind of operation. For transactions it is asked
	// about [bench.Transact], and about each kind of micro-operation other than reads and writes.
	Supports(kind bench.Kind) bool
	// Setup creates the table or collection that the sessions use. It is called after the cluster has
	// formed, and again until it succeeds. A load agent opens sessions without calling it.
	Setup(ctx context.Context, nodes []host.Place) error
	// Dial opens a session with a node, without waiting for the node to be up. keys is the prefix of all
	// keys. The session never retries an operation.
	Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error)
	// Ping returns nil if the node responds. It must work before Setup, and is called every 20 ms.
	Ping(ctx context.Context, at host.Place) error
	// Query sends a statement to a node and returns the result as text: SQL, a MongoDB command as JSON,
	// or a Redis command. The error wraps [errors.ErrUnsupported] if the protocol has no statements.
	Query(ctx context.Context, at host.Place, query string) (string, error)
	// Close closes the connections that the sessions share.
	Close() error
}
