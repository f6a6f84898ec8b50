package watcher

import (
	"context"
	"errors"
	"time"

	"nines/bench"
	"nines/cmd/nines/internal/contact"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/prober"
	"nines/internal/base/redact"
	"nines/internal/outage"
	"nines/internal/shard"
	"nines/results"
)

// discover returns the target for the whole cluster that the endpoints are part of. It
// returns on itself if there is no such cluster, or if no endpoint responds in time.
func (c *Request) discover(ctx context.Context, on *target) (*target, error) {
	within, cancel := context.WithTimeout(ctx, contact.RetryTime)
	defer cancel()
	all := contact.Discover(within, on.client, c.Endpoints)
	if all == "" {
		return on, nil
	}
	whole := *c
	whole.Endpoints = all
	found, err := whole.target(redact.FromContext(ctx))
	if err != nil {
		return nil, exit.BadInput(err)
	}
	found.timeout = on.timeout
	found.discovered = true
	found.plan(on.funcs.Shards(), c.Rate)
	return found, nil
}

// wholeCluster is like discover for a target that has not been started, and closes the client that it replaces.
// With --wait it leaves the search to [session.rediscover], so that endpoints that hang do not delay the watch.
func (c *Request) wholeCluster(ctx context.Context, on *target) (*target, error) {
	if c.ValidateOnly || c.Wait {
		return on, nil
	}
	found, err := c.discover(ctx, on)
	if found != on {
		_ = on.client.Close() // it has only read
	}
	return found, err
}

// plannedFacts returns what is known about the trial before it begins.
func (c *Request) plannedFacts(on *target) results.Facts {
	f := results.Facts{
		System: on.name, Nodes: on.facts.Nodes, Once: on.once, Object: on.facts.Object, MinOutage: c.minOutage(),
		Probe: time.Duration(float64(len(on.facts.Nodes)) * float64(time.Second) / on.rate), RateLimit: c.Rate,
	}
	shard.Record(&f, on.expected)
	f.PartialView = "" // the watch still runs, and its thresholds say what they cover
	return f
}

// plan adapts the default rate to the shards that are expected. m may be nil.
func (on *target) plan(m *shard.Map, limit float64) {
	if m == nil {
		return
	}
	on.expected = m
	if limit == 0 {
		s := outage.Schedule{Nodes: len(on.facts.Nodes), Shards: len(m.Shards), Routed: m.Routed}
		on.rate = min(prober.ShardRate(on.rate, s), on.highestRate)
	}
}

// rediscover changes to the whole cluster if the first requests have shown that the endpoints are part of one.
func (v *session) rediscover(ctx context.Context) (changed bool, err error) {
	if v.on.discovered || shard.MapOf(v.cluster) == nil {
		return false, nil
	}
	found, err := v.discover(ctx, v.on)
	if found == v.on {
		return false, nil
	}
	if err := errors.Join(err, v.leave()); err != nil {
		return false, err
	}
	v.on = found
	v.journal.events = nil
	v.journal.eventTimes = nil
	return true, nil
}

// A preparer is a cluster that can create the container of the keys before the first write.
type preparer interface {
	Prepare(context.Context) error
}

// prepareShards creates the container of the keys in a sharded cluster, which decides what shards they can reach.
func (v *session) prepareShards(ctx context.Context) {
	c, ok := v.cluster.(preparer)
	if ok && shard.MapOf(v.cluster) != nil {
		_ = c.Prepare(ctx) // the map says which shards cannot be probed, and the first write shows a refusal
	}
}

// followShards decides which shards the watch probes, and lists them.
func (v *session) followShards() {
	on, m := v.on, shard.MapOf(v.cluster)
	if m == nil {
		return
	}
	shard.Record(&on.facts, m)
	if len(m.Shards) > 0 {
		on.shards = func() *shard.Map { return shard.MapOf(v.cluster) }
		on.plan(m, v.Rate)
		if on.load != nil {
			on.load.FollowShards(on.shards)
			senders, _ := shard.Schedule(&on.facts).Senders()
			on.stored.Keys += uint64(senders * len(m.Shards))
			on.stored.Keys -= uint64(len(on.facts.Nodes))
		}
		v.display.Line("%s", contact.DescribeShards(m.Shards, on.places))
	}
}

// readProbes returns the source of a watch that does not write to a sharded cluster.
func (on *target) readProbes(node int) bench.Source {
	return shard.ReadProbes(shard.NewProbeKeys(node, on.shards))
}
