package database

import (
	"context"
	"sync/atomic"

	"nines/adapters/host"
	"nines/internal/shard"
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

// A PartialView finds out whether a server is part of a sharded system, whose shards the one table of nines does not
// cover. All pools of a cluster share it. It implements [Sharding].
type PartialView struct {
	// Detect returns why the probes do not cover every shard, or "" if the server shows no sign of shards.
	Detect func(Query) (string, error)

	failures atomic.Int32
	known    atomic.Bool
	found    atomic.Pointer[shard.Map]
}

// Inspect queries a node that has just responded, unless the answer is known. A failure is no error, because a server
// that only speaks the protocol may never understand the query.
func (v *PartialView) Inspect(ctx context.Context, p Pool) {
	const maxFailures = 5
	if v.known.Load() || v.failures.Load() >= maxFailures {
		return
	}
	why, err := v.Detect(func(statement string) (string, error) { return p.Query(ctx, statement) })
	if err != nil {
		v.failures.Add(1)
		return
	}
	if why != "" {
		v.found.CompareAndSwap(nil, &shard.Map{PartialView: why})
	}
	v.known.Store(true)
}

// ShardMap implements [shard.Mapper].
func (v *PartialView) ShardMap() *shard.Map { return v.found.Load() }

// Attach implements [Sharding].
func (*PartialView) Attach(*host.World) error { return nil }
