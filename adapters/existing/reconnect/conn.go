// Package reconnect keeps the state of our own connections out of the measurement of an existing
// service.
//
// A [Monitor] observes the requests on the established connections to each node, and probes the node
// over new connections at a bounded rate. It replaces established connections that fail while new ones
// work, closes them when the node shuts down, and records the periods in which the two differed.
//
// This package is an implementation detail of nines.
package reconnect

import (
	"context"
	"errors"
	"time"

	"nines/bench"
)

// A Target is a cluster whose connections can be replaced.
type Target interface {
	bench.Cluster
	// NewConn returns a client for a node that shares no connection and no DNS result with the
	// sessions. It returns [errors.ErrUnsupported] if the sessions keep no connections.
	NewConn(ctx context.Context, node string) (Conn, error)
}

// A pooledCluster is a cluster whose sessions may share a limited number of connections.
type pooledCluster interface {
	MaxInFlight() int
}

// MaxInFlight returns how many requests the sessions of a cluster can have in flight together, or 0 for no limit.
func MaxInFlight(c bench.Cluster) int {
	if pooled, ok := c.(pooledCluster); ok {
		return pooled.MaxInFlight()
	}
	return 0
}

// A Conn is a client library's connection, or pool of connections, to one node.
type Conn interface {
	// Probe connects and logs in if necessary, and sends one request. It returns promptly when ctx
	// is canceled. Its error may wrap [ErrReadOnly] or [ErrShuttingDown].
	Probe(ctx context.Context) error
	// Swap exchanges this connection with the one that new sessions of the node use.
	Swap()
	// Close closes the connection. After Swap, that is the one that the sessions used before.
	Close()
}

// HandshakeTimeout is the handshake timeout for a client library that takes no context for it.
const HandshakeTimeout = 5 * time.Second

var (
	// ErrReadOnly marks the response of a node that accepts no writes, such as a demoted primary.
	ErrReadOnly = errors.New("the server is read-only")
	// ErrBackingOff marks the failure of a request that was not sent because the client library waits
	// before it reconnects.
	ErrBackingOff = errors.New("the client waits to reconnect")
	// ErrShuttingDown marks the refusal of a server that may be waiting for its clients to leave.
	ErrShuttingDown = errors.New("the server is shutting down")
)

// Mark returns an error with the text of err that also wraps mark.
func Mark(err, mark error) error { return marked{err, mark} }

type marked struct {
	error
	mark error
}

func (m marked) Unwrap() []error { return []error{m.error, m.mark} }
