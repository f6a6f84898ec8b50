package declared

import (
	"errors"
	"fmt"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/chaos"
)

// A cluster takes calls directly at its leader's replica, because a session would give each a new sequence number.
type cluster struct {
	*inproc.Cluster
	timing   replica.Timing
	replicas map[string]replica.Replica
	attempts uint64

	isolated string // "" if no node is
	heals    []func() chaos.LinkHarm
}

func startDedup(open replica.Open, timing replica.Timing, under DedupConditions) (c *cluster, err error) {
	c = &cluster{timing: timing, replicas: make(map[string]replica.Replica)}
	cfg := inproc.Config{Nodes: setup.NodeNames(under.Nodes), Timing: timing, Batch: under.Batch, Seed: 1, Staggered: true, OwnFiles: under.OwnFiles}
	cfg.Disk.SyncLatency = c.latency()
	c.Cluster, err = inproc.Start(cfg, func(env replica.Env) (replica.Replica, error) {
		r, err := open(env)
		c.replicas[env.ID] = r
		return r, err
	})
	if err != nil {
		return nil, err
	}
	if _, err := c.injectOnLinks(chaos.LinkFault{Delay: c.latency()}, ""); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// latency is how long a message and an fsync take.
func (c *cluster) latency() time.Duration { return c.timing.Heartbeat / 10 }

// injectOnLinks injects a fault on the links of a node, or on all links if node is "".
func (c *cluster) injectOnLinks(fault chaos.LinkFault, node string) (heals []func() chaos.LinkHarm, err error) {
	for _, from := range c.Nodes() {
		for _, to := range c.Nodes() {
			if from == to || node != "" && node != from && node != to {
				continue
			}
			heal, err := c.HurtLink(from, to, fault)
			if err != nil {
				return nil, err
			}
			heals = append(heals, heal)
		}
	}
	return heals, nil
}

// await polls a condition for as long as several elections take.
func (c *cluster) await(condition func() bool) bool {
	deadline := time.Now().Add(10 * max(c.timing.Election, c.timing.ElectionMax))
	for !condition() {
		if time.Now().After(deadline) {
			return false
		}
		time.Sleep(c.timing.Heartbeat)
	}
	return true
}

// leader returns a connected node that claims to be the leader, or "".
func (c *cluster) leader() string {
	for _, node := range c.Nodes() {
		if node != c.isolated && c.Status(node).Leader == node {
			return node
		}
	}
	return ""
}

// replaceLeader isolates the leader, and reports whether another node took over.
func (c *cluster) replaceLeader() (replaced bool, err error) {
	hasLeader := func() bool { return c.leader() != "" }
	if !c.await(hasLeader) {
		return false, errNoLeader
	}
	c.isolated = c.leader()
	if c.heals, err = c.injectOnLinks(chaos.LinkFault{Cut: true}, c.isolated); err != nil {
		return false, err
	}
	return c.await(hasLeader), nil
}

// reconnect ends the isolation, and gives the node time to catch up.
func (c *cluster) reconnect() {
	for _, heal := range c.heals {
		heal()
	}
	c.isolated, c.heals = "", nil
	time.Sleep(c.timing.Election)
}

var errNoLeader = errors.New("no node became the leader")

type response struct {
	reply bench.Reply
	err   error
}

// A pending call receives the response to one attempt.
type pending chan response

// Complete implements [replica.Completer].
func (p pending) Complete(_ uint64, reply bench.Reply, err error) {
	select {
	case p <- response{reply, err}:
	default:
	}
}

// submit starts one attempt at the leader.
func (c *cluster) submit(call replica.Call) pending {
	p := make(pending, 1)
	c.attempts++
	call.Attempt, call.Done = c.attempts, p
	err := errNoLeader
	if leader := c.leader(); leader != "" {
		err = c.replicas[leader].Submit(call)
	}
	if err != nil {
		call.Complete(bench.Reply{}, err)
	}
	return p
}

// do submits a call until it succeeds.
func (c *cluster) do(call replica.Call) (bench.Reply, error) {
	var last response
	succeeded := c.await(func() bool {
		select {
		case last = <-c.submit(call):
		case <-time.After(2 * c.timing.Election):
			last.err = errors.New("no response")
		}
		return last.err == nil
	})
	if !succeeded {
		return bench.Reply{}, fmt.Errorf("a %s failed: %w", call.Op.Kind, last.err)
	}
	return last.reply, nil
}

// compareReplicas finds a node that applied a duplicate without ever being the leader.
func (c *cluster) compareReplicas() error {
	time.Sleep(c.timing.Election)
	digests := make(map[uint64]uint64) // by applied index
	for _, node := range c.Nodes() {
		s := c.Status(node)
		if digest, ok := digests[s.Applied]; ok && digest != s.Digest {
			return errors.New("the replicas differ after repeated commands")
		}
		digests[s.Applied] = s.Digest
	}
	return nil
}
