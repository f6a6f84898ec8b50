// Package database is the part of a database client that does not depend on the wire protocol. It keeps a
// connection pool for each node, sends requests to the primary, and creates and removes the table that
// holds the keys. A protocol supplies the [Pool].
//
// This package is an implementation detail of nines.
package database

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server/internal/stored"
	"nines/bench"
	"nines/internal/suggest"
)

// A Pool is the connections to one node. It connects on demand, and never sends a request twice. In
// MongoDB, the tables are collections.
type Pool interface {
	// Role asks the node for its role.
	Role(ctx context.Context) (Role, error)
	// Do performs an operation. Its error may wrap [ErrNoTable] or reconnect.ErrReadOnly. Unless the
	// table allows replica reads, the request itself must fail on a replica, because the role that the
	// caller knows may be out of date.
	Do(ctx context.Context, t Table, op *bench.Op) (bench.Reply, error)
	// Query runs a statement or command, and returns its result as text.
	Query(ctx context.Context, query string) (string, error)
	// Create creates a table, unless it exists.
	Create(ctx context.Context, table string) error
	// Drop removes a table, if it exists.
	Drop(ctx context.Context, table string) error
	// Tables lists the tables that nines may have created, as far as their definitions show.
	Tables(ctx context.Context) ([]string, error)
	// Rows visits the node's own copy of each row, until visit returns false. A table that does not exist
	// has no rows. A row's Data may be a digest.
	Rows(ctx context.Context, table string, visit func(key string, r Row) bool) error
	// Close closes the connections without waiting for an unresponsive node.
	Close()
}

// A Role is what a node reports about its part in replication.
type Role struct {
	// Writable is true for a primary. It is false for a server that replicates from another, even if that accepts writes.
	Writable bool
	// Why may say why a server that accepts writes is not the primary.
	Why string
	// Unknown is the result of [UnknownRole] if the server accepts writes, and may or may not be a replica.
	Unknown error
	// ReadOnlySession is true if a setting of the user or the database refuses writes, even on the primary.
	ReadOnlySession bool
	// ServerID distinguishes two writable servers from two addresses of one server. It is set if a
	// writable server may be a misconfigured replica, whose replication a write could break.
	ServerID string
	// Unelected is true for a user's server that no election has made the primary: it merely accepts writes.
	Unelected bool
	// Primary is the primary's host:port according to this node, or "".
	Primary string
	// NamesPrimary is true if a replica reports Primary whenever it knows one.
	NamesPrimary bool
	// Peer is true for a node of a distributed database, in which all nodes accept writes and see the same tables.
	// It has no ServerID and names no Primary.
	Peer bool
	// Group identifies a primary and its replicas in a cluster of several such groups, each with tables of its own,
	// as in Citus. Otherwise it is "".
	Group string

	remotePrimary bool // the node is the primary of a group that does not store the table
	rival         bool // the node claims to be the primary, although another server still is
}

// UnknownRole returns the error for a server that may be a replica. fix says how to let nines find out.
func UnknownRole(fix string) error {
	return refusal.Unsuitable(fmt.Errorf("nines cannot tell whether this server is a replica, which a write could break: "+
		"%s, use --read-only, or accept the risk with --accept-unknown-role", fix))
}

func (r Role) isDistributed() bool { return r.Peer || r.Group != "" }

// isOneOfMany reports whether the node accepts writes without being the only primary, as Galera nodes and
// mongos routers do.
func (r Role) isOneOfMany() bool { return r.Writable && r.ServerID == "" && r.Primary == "" }

// A DialFunc opens a network connection.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// DialContext calls f.
func (f DialFunc) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return f(ctx, network, address)
}

// An Opener returns a pool of at most size connections to a node, without connecting.
type Opener func(at host.Place, dial DialFunc, size int) (Pool, error)

const (
	// dialTimeout is short so that the kernel's SYN backoff does not delay a reconnect.
	dialTimeout = time.Second
	// MaxIdle is how long a pool keeps a connection that the requests no longer need.
	MaxIdle = 5 * time.Second
)

// Dialer returns dial, or else the default dialer, limited to dialTimeout.
func Dialer(dial DialFunc) DialFunc {
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		defer cancel()
		return dial(ctx, network, address)
	}
}

// A Table is where the keys of one trial or watch are stored.
type Table struct {
	Name   string
	Prefix string // the prefix of every key
	// ReplicaReads lets any node serve a [bench.Read]. Transactions always need the primary.
	ReplicaReads bool

	keyStart func(key uint64) string // nil unless a system file declares shards
}

// Key returns the primary key of a key's row.
func (t Table) Key(key uint64) string { return fmt.Sprintf("%s%s%016x", t.start(key), t.Prefix, key) }

// tableOf returns the name of the table for a key prefix in an existing cluster.
func tableOf(prefix string) string {
	return strings.ToLower(strings.ReplaceAll(strings.Trim(prefix, "/"), "/", "_"))
}

// A Row is the content of a key. The zero value stands for a key that does not exist.
type Row struct {
	ID   int64  // a value's ID, or a number
	Data []byte // a value's padding, or a list
}

// Value returns the row for a value of the given ID and size.
func Value(id uint64, size uint32) Row {
	return Row{int64(id), stored.Value(id, size)[bench.MinValueSize:]}
}

// ValueID returns the ID of the value or the number in a row, or [bench.CorruptValue].
func (r Row) ValueID() uint64 { return stored.PaddedID(uint64(r.ID), r.Data) }

// ErrNoTable marks the rejection of an operation whose table does not exist.
var ErrNoTable = errors.New("the table does not exist")

// Rejected marks the error of an operation that certainly had no effect.
func Rejected(err error) error {
	if err == nil || errors.Is(err, bench.ErrRejected) {
		return err
	}
	return fmt.Errorf("%w: %w", err, bench.ErrRejected)
}

// ParseReads parses the setting reads, and reports whether replicas serve reads.
func ParseReads(text string) (fromReplicas bool, err error) {
	if text != "" && text != "primary" && text != "any" {
		return false, suggest.Unknown("value of reads", text, []string{"primary", "any"})
	}
	return text == "any", nil
}
