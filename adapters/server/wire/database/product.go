package database

import (
	"context"
	"sync"

	"nines/adapters/host"
	"nines/results/measure/shard"
)

// A Query runs a statement as [Pool.Query] does.
type Query func(statement string) (string, error)

// Unless returns the reason for a partial view, or "" if a statement has the result that rules it out. The reason
// stands if the statement fails, because the user may lack the privilege.
func (q Query) Unless(statement, result, why string) string {
	if got, err := q(statement); err == nil && got == result {
		return ""
	}
	return why
}

// A Product is what a node shows of the kind of database that it belongs to.
type Product struct {
	PartialView string // why the one table of nines does not cover every shard, or ""
	Peer        bool   // see [Role]
	Group       string // see [Role]
	// ShardedDatabases cannot hold the table of nines.
	ShardedDatabases []string
	// Subscriptions says whether the user sees if a PostgreSQL database is a logical replica.
	Subscriptions Visibility
}

// A Visibility says whether the user may read something. The zero value means that the server does not have it.
type Visibility int

// The visibilities.
const (
	Readable Visibility = iota + 1
	Denied
)

// Products finds out what each node is, because the endpoints need not belong together. All pools of a cluster share
// it. It implements [Sharding].
type Products struct {
	// Detect describes a node. With an error, it returns what it has found so far.
	Detect func(Query) (Product, error)

	mu    sync.Mutex
	nodes map[string]detection // by name or address
	view  *shard.Map
}

// A detection is the result of the attempts to describe a node.
type detection struct {
	Product
	failures int
	final    bool
}

// Known returns the best description of a node so far, and whether it is final.
func (v *Products) Known(node string) (_ Product, final bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.nodes[node].Product, v.nodes[node].final
}

// Inspect describes a node that has just responded, and queries it unless the answer is known. It fails only if ctx
// ends, because a server that only speaks the protocol may never understand the queries.
func (v *Products) Inspect(ctx context.Context, node string, p Pool) (Product, error) {
	if known, final := v.Known(node); final {
		return known, nil
	}
	found, err := v.Detect(func(statement string) (string, error) { return p.Query(ctx, statement) })
	if err != nil && ctx.Err() != nil { // a slow node must not pass for an ordinary server
		return Product{}, err
	}
	return v.record(node, found, err == nil), nil
}

// record takes the result of an attempt, and returns the best description of the node.
func (v *Products) record(node string, found Product, complete bool) Product {
	const maxFailures = 5
	v.mu.Lock()
	defer v.mu.Unlock()
	d := v.nodes[node]
	if !complete {
		d.failures++
	}
	if complete || !d.final {
		d.Product = found
		d.final = complete || d.failures >= maxFailures
	}
	if v.nodes == nil {
		v.nodes = make(map[string]detection)
	}
	v.nodes[node] = d
	if v.view == nil && d.PartialView != "" {
		v.view = &shard.Map{PartialView: d.PartialView}
	}
	return d.Product
}

// ShardMap implements [shard.Mapper].
func (v *Products) ShardMap() *shard.Map {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.view
}

// Attach implements [Sharding].
func (*Products) Attach(*host.World) error { return nil }
