package balance

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
	"nines/internal/suggest"
)

// Config describes the cluster to which a [Policy] is applied.
type Config struct {
	Nodes []string // in the cluster's order
	// Seed determines the random choices.
	Seed uint64
	// Leads returns the index of the leader, or a negative number if it is unknown. Only the leader
	// policy needs it. It must not block, because the load generator calls it; see [Leader].
	Leads func() int
	// Dialer opens sessions with the nodes and is usually the cluster. NewSession returns a new session
	// ID. Only policies with avoid, retry or hedge need them.
	Dialer     bench.Dialer
	NewSession func() uint64
	// Renew replaces the IDs in an operation with unused ones. It is called concurrently. Only a policy whose
	// retries [Retry.AddsWork] needs it.
	Renew func(op *bench.Op)
	// Abandon is how long an attempt that has timed out stays open, from when it was sent. Zero means
	// [bench.DefaultAbandon].
	Abandon time.Duration
}

// A Balancer distributes the operations of one load over the nodes. Its pickers choose a node for each
// operation, and its clients retry and hedge. They share their view of the nodes.
type Balancer struct {
	policy      Policy
	nodes       []string
	seed        uint64
	picker      func(i int) bench.Picker
	dialer      bench.Dialer
	newSession  func() uint64
	renew       func(op *bench.Op) // nil unless each attempt is an operation of its own
	timeout     time.Duration      // of each request; 0 if there is none
	abandoned   *abandonedRequests // nil unless requests that time out stay open
	loop        *eventloop.Loop    // nil unless the cluster runs on an event loop
	load        outstanding
	retries     *budget        // nil without retries, or without a limit
	hedges      *budget        // nil without hedges
	readLatency windowQuantile // tracked only if reads are hedged
	breaker     *breaker
}

// Balance returns a Balancer that applies the policy.
func (p Policy) Balance(c Config) (*Balancer, error) {
	b := &Balancer{
		policy: p, nodes: c.Nodes, seed: c.Seed, dialer: c.Dialer, newSession: c.NewSession,
		load: make(outstanding, len(c.Nodes)), loop: eventloop.Of(c.Dialer),
	}
	var err error
	if b.picker, err = p.pickers(c.Nodes, c.Seed, c.Leads, b.load); err != nil {
		return nil, err
	}
	if p.avoid != nil {
		b.breaker = newBreaker(*p.avoid, len(c.Nodes), b.loop)
	}
	if p.retry != nil {
		b.retries = newBudget(p.retry.Budget)
		b.timeout = p.retry.Timeout
	}
	if b.timeout > 0 && !p.retry.Cancel && b.loop == nil {
		b.abandoned = newAbandonedRequests(c.Abandon)
	}
	if p.Retry().AddsWork() {
		if c.Renew == nil {
			return nil, fmt.Errorf("balance %v: the workload cannot give an attempt new IDs", p)
		}
		b.renew = c.Renew
	}
	if p.hedge != nil {
		b.hedges, b.readLatency.q = newBudget(p.hedge.Budget), p.hedge.Quantile
	}
	return b, nil
}

// Picker returns a new picker for stream or session i.
func (b *Balancer) Picker(i int) bench.Picker {
	p := b.picker(i)
	if !b.policy.needsFeedback() {
		return p
	}
	t, is := p.(bench.Tracker)
	if !is {
		t = trackingPicker{p, b.load}
	}
	if b.breaker != nil {
		return avoidingPicker{t, b.breaker}
	}
	return t
}

// Dialer returns the dialer for the load, or nil if the load can dial the cluster directly.
func (b *Balancer) Dialer() bench.Dialer {
	if !b.policy.needsFeedback() {
		return nil
	}
	return b
}

// Dial implements [bench.Dialer]. The client is a [bench.Repeater]. It connects on its first operation, so
// it can fall back to another node if the dialed one is down.
func (b *Balancer) Dial(_ context.Context, node string, id uint64) (bench.Client, error) {
	home := slices.Index(b.nodes, node)
	if home < 0 {
		return nil, fmt.Errorf("balance %v: %w", b.policy, suggest.Unknown("node", node, b.nodes))
	}
	c := &client{Balancer: b, home: home, sessions: make([]session, len(b.nodes)), rng: rand.New(rand.NewPCG(b.seed, id))}
	c.sessions[home].id = id
	if b.loop != nil {
		return newLoopClient(c), nil
	}
	return c, nil
}

// hedgeAfter returns how long a read may take before it is hedged. ok is false until enough reads have
// completed to estimate the quantile.
func (b *Balancer) hedgeAfter() (after time.Duration, ok bool) {
	if h := b.policy.hedge; h.After > 0 {
		return h.After, true
	}
	return b.readLatency.get()
}
