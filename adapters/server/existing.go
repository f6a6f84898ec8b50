package server

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/chaos"
	"nines/internal/base/recorded"
	"nines/internal/base/sleep"
	"nines/internal/existing/footprint"
	"nines/internal/existing/refusal"
	"nines/internal/optional"
)

// A Cleaner is a [Server] that can delete all keys with a given prefix, and no others.
type Cleaner interface {
	// Clean deletes, through one node, all keys with the given prefix. It returns a sample of those that
	// remain.
	Clean(ctx context.Context, at host.Place, keys string) (left []string, err error)
}

// Running is an existing cluster, which runs before and after the trial. nines sends requests to its
// nodes but does not control them.
type Running struct {
	server  Server
	funcs   optional.Funcs // of the server
	world   host.World
	every   time.Duration
	hurry   atomic.Int64 // until this Unix time in nanoseconds, nodes are polled at pollInterval
	cancel  context.CancelFunc
	pollers sync.WaitGroup
	release func() // ends the claim that protects the keys from nines cleanup

	mu     sync.Mutex // held only briefly
	last   map[string]statusReply
	faults map[string]nodeFault // the latest fault on each node
}

// A nodeFault records a fault that nines injected into a node of an existing cluster.
type nodeFault struct {
	at    time.Time // responses to earlier status requests are ignored
	ended bool      // this fault or an earlier one terminated the server
	back  time.Time // when the server responded again; zero until then
}

// Join returns a function that attaches to the existing cluster at the places of the world's site. It
// polls the status of each node at the interval every.
func Join(s Server, every time.Duration) func(host.World) (bench.Cluster, error) {
	return func(w host.World) (bench.Cluster, error) {
		if w.Keys == "" {
			return nil, errors.New("join a cluster: a key prefix is required, because the cluster holds other keys too")
		}
		if w.Events == nil {
			w.Events = func(time.Time, bench.Event) {}
		}
		c := &Running{server: s, funcs: optional.Of(s), world: w, every: every, last: make(map[string]statusReply), faults: make(map[string]nodeFault)}
		if err := attach(c.funcs, &c.world); err != nil {
			return nil, errors.Join(err, s.Close())
		}
		c.release = footprint.Claim(w.Keys)
		var ctx context.Context
		ctx, c.cancel = context.WithCancel(context.Background())
		for _, p := range w.Site.Places() {
			c.pollers.Go(func() { c.poll(ctx, p) })
		}
		return c, nil
	}
}

// poll polls the status of a node until ctx is done, and reports changes as events.
func (c *Running) poll(ctx context.Context, at host.Place) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	var role bench.Role
	var window pollWindow
	answered := time.Now() // when the latest request was sent that got a response
	for {
		asked := time.Now()
		requestCtx, cancel := context.WithTimeout(ctx, Age)
		s, err := c.server.Status(requestCtx, at)
		cancel()
		window.unanswered = window.unanswered || err != nil
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			answered = asked
			role = c.recordStatus(at.Name, role, &window, statusReply{asked: asked, Status: s})
		case !role.Down && !c.Status(at.Name).Up:
			if !c.expectedDown(at.Name) {
				e := bench.Event{Node: at.Name, Kind: bench.EventFailed, Detail: "no response to status requests", Within: time.Since(answered)}
				c.world.Events(time.Now(), e)
			}
			role = bench.Role{Down: true}
		}
		for next := asked.Add(c.every); ctx.Err() == nil; {
			<-tick.C
			if now := time.Now(); now.After(next) || c.hurried(now, asked) {
				break
			}
		}
	}
}

// hurried reports whether a node is due because of [Running.Hurry]. All shards together get as many of those polls as
// a cluster that has one.
func (c *Running) hurried(now, lastAsked time.Time) bool {
	shards := 1
	if m := c.ShardMap(); m != nil {
		shards = len(m.Shards)
	}
	return now.UnixNano() < c.hurry.Load() && now.Sub(lastAsked) >= time.Duration(shards-1)*pollInterval
}

// Hurry polls the nodes more often for a short time, so that a change of leader is detected quickly.
func (c *Running) Hurry() { c.hurry.Store(time.Now().Add(Age).UnixNano()) }

func (c *Running) recordStatus(node string, role bench.Role, window *pollWindow, a statusReply) bench.Role {
	// A node's log position is meaningless for the trial, because other clients write too.
	a.Committed, a.Applied, a.Digest = 0, 0, 0
	c.mu.Lock()
	fault := c.faults[node]
	valid := a.asked.After(fault.at)
	back := valid && fault.ended && fault.back.IsZero()
	if valid {
		c.last[node] = a
	}
	if back {
		fault.back = time.Now()
		c.faults[node] = fault
	}
	c.mu.Unlock()
	if !valid {
		return role
	}
	if role.Down || back {
		c.world.Events(time.Now(), bench.Event{Node: node, Kind: bench.EventRestarted})
		role = bench.Role{}
	}
	if back { // a server that was not running cannot have led, unlike one that only did not respond
		*window = pollWindow{}
	}
	if e, ok := window.change(node, role, a); ok {
		c.world.Events(time.Now(), e)
	}
	return bench.Role{Leader: a.Leader, Term: a.Term}
}

// expectedDown reports whether nines terminated the node's server and it has not responded since.
func (c *Running) expectedDown(node string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	fault := c.faults[node]
	return fault.ended && fault.back.IsZero()
}

// Caps implements [chaos.Declarer]. The only faults are the user's own commands.
func (*Running) Caps() chaos.Caps { return chaos.CanRun }

// Excuse implements [chaos.Excuser].
func (*Running) Excuse(lacks chaos.Caps) error {
	if lacks&chaos.CanMember != 0 {
		return recorded.ErrExistingCluster
	}
	return nil
}

// Address implements [chaos.Addresser].
func (c *Running) Address(node string) string {
	for _, p := range c.world.Site.Places() {
		if p.Name == node {
			return p.Client
		}
	}
	return ""
}

// Nodes implements [bench.Cluster].
func (c *Running) Nodes() []string { return c.world.Nodes }

// Dial implements [bench.Cluster].
func (c *Running) Dial(ctx context.Context, name string, session uint64) (bench.Client, error) {
	for _, p := range c.world.Site.Places() {
		if p.Name == name {
			return dial(ctx, c.server, &c.world, p, session)
		}
	}
	return nil, fmt.Errorf("unknown node %q; the nodes are %v", name, c.world.Nodes)
}

// Status implements [bench.Inspector]. It returns the node's latest status, which is at most [Age] plus
// one polling interval old.
func (c *Running) Status(name string) bench.Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	if a := c.last[name]; time.Since(a.asked) <= Age+c.every {
		return a.Status
	}
	return bench.Status{}
}

const (
	// cleanupTimeout limits the deletion of the trial's keys, and the creation of their container. It
	// allows for an election.
	cleanupTimeout = 10 * time.Second
	// requestTimeout limits one request that another node could serve instead.
	requestTimeout = cleanupTimeout / 4
)

// Prepare creates what the cluster needs before it can report a leader. Otherwise the first operation
// creates it.
func (c *Running) Prepare(ctx context.Context) error {
	if c.funcs.Prepare == nil {
		return nil
	}
	return c.throughAnyNode(ctx, func(ctx context.Context, at host.Place) error { return c.funcs.Prepare(ctx, at, c.world.Keys) })
}

// throughAnyNode calls try for each node in turn, until it succeeds or [cleanupTimeout] has passed. It
// returns the last error. It gives up after one round if the user lacks a privilege.
func (c *Running) throughAnyNode(ctx context.Context, try func(context.Context, host.Place) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	for {
		var denied error
		for _, at := range c.world.Site.Places() {
			requestCtx, cancel := context.WithTimeout(ctx, requestTimeout)
			err = try(requestCtx, at)
			cancel()
			if err == nil || errors.Is(err, errors.ErrUnsupported) {
				return err
			}
			if refusal.LacksPrivilege(err) {
				denied = err
			}
		}
		if denied != nil {
			return denied
		}
		if !sleep.For(ctx, Age) {
			return err
		}
	}
}

// A LeftError reports that some of the trial's keys could not be deleted.
type LeftError struct {
	Keys string   // the prefix of the trial's keys
	Some []string // a sample of the remaining keys, if they could be listed
	Why  error

	unlisted bool // nines cleanup cannot find the keys
}

func (e *LeftError) Error() string {
	text := fmt.Sprintf("keys of this run remain in the cluster, all with the prefix %q", e.Keys)
	if len(e.Some) > 0 {
		text += ": " + strings.Join(e.Some, ", ")
	}
	if text += ": " + strings.TrimSuffix(e.Why.Error(), ": "+errors.ErrUnsupported.Error()); e.unlisted {
		return text + "; delete them with the system's own tools"
	}
	return text + "; nines cleanup removes them"
}

// Unwrap returns the cause.
func (e *LeftError) Unwrap() error { return e.Why }

// Close implements [bench.Cluster]. It deletes the trial's keys and stops polling. It returns a
// [LeftError] if some keys remain.
func (c *Running) Close() error { return errors.Join(c.clean(), c.Leave()) }

// Leave is like Close but deletes no keys. It is for callers that have written nothing.
func (c *Running) Leave() error {
	c.cancel()
	c.pollers.Wait()
	c.release()
	return errors.Join(c.server.Close(), c.world.Site.Close())
}

// clean tries to delete the trial's keys through each node in turn, until one succeeds.
func (c *Running) clean() error {
	if c.funcs.Clean == nil {
		return nil
	}
	return c.throughAnyNode(context.Background(), func(ctx context.Context, at host.Place) error {
		left, err := c.funcs.Clean(ctx, at, c.world.Keys)
		if err == nil && len(left) == 0 {
			return nil
		}
		if err == nil {
			err = errors.New("they reappeared after being deleted")
		}
		unlisted := c.funcs.Stored == nil && c.funcs.StoredAmong == nil
		return &LeftError{Keys: c.funcs.PrefixOnServer(c.world.Keys), Some: left, Why: err, unlisted: unlisted}
	})
}
