package epaxos

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/internal/testenv"
)

// A schedule runs a few conflicting commands with no regard for time: any message or fsync may be next, and any node may
// start a recovery. That reaches the rare branches of recovery, which timed faults seldom do.
type schedule struct {
	rand     *rand.Rand
	audit    *audit
	hosts    []host
	inFlight []envelope
	calls    uint64
	err      error
}

type host struct {
	machine step.Machine // nil if it has stopped
	env     step.Config
	disk    step.Stable
	durable int // records
	after   []step.Message
}

type envelope struct {
	from, to int
	body     any
}

func (e envelope) is(k kind) bool {
	messages, _ := e.body.(batch)
	return len(messages) > 0 && messages[0].kind == k
}

func newSchedule(seed uint64, nodes int) *schedule {
	s := &schedule{rand: rand.New(rand.NewPCG(seed, 1)), audit: newAudit(), hosts: make([]host, nodes)}
	for k := range s.hosts {
		s.hosts[k].env = step.Config{Self: k, Members: make([]string, nodes), HeartbeatTicks: 1, ElectionTicks: 3}
		s.restart(k)
		s.step(k, step.Input{}, (*node).reserve)
	}
	s.drain()
	return s
}

// restart cuts a node's power and starts it again.
func (s *schedule) restart(k int) {
	h := &s.hosts[k]
	h.disk.Records = h.disk.Records[:h.durable]
	h.after = nil
	s.inFlight = slices.DeleteFunc(s.inFlight, func(e envelope) bool { return e.from == k && e.to == k })
	h.machine, _ = s.audit.machines(noBug)(h.env)
	if err := h.machine.Recover(h.disk); err != nil {
		s.err = err
	}
}

// step steps a node. It first calls before, unless that is nil.
func (s *schedule) step(k int, in step.Input, before func(*node)) []step.Reply {
	h := &s.hosts[k]
	if h.machine == nil || s.err != nil {
		return nil
	}
	var out step.Output
	if n := s.audit.nodes[k]; before != nil {
		n.out = &out
		before(n)
	}
	h.machine.Step(in, &out)
	s.err = out.Failed
	h.disk.Records = append(h.disk.Records, out.Records...)
	h.after = append(h.after, out.After...)
	s.post(k, out.Send)
	return out.Replies
}

func (s *schedule) post(from int, messages []step.Message) {
	for _, m := range messages {
		s.inFlight = append(s.inFlight, envelope{from, m.Peer, m.Body})
	}
}

func (s *schedule) sync(k int) {
	if h := &s.hosts[k]; len(h.after) > 0 {
		h.durable = len(h.disk.Records)
		s.post(k, h.after)
		h.after = nil
	}
}

func (s *schedule) take(k int) envelope {
	e := s.inFlight[k]
	s.inFlight = slices.Delete(s.inFlight, k, k+1)
	return e
}

func (s *schedule) deliver(e envelope) []step.Reply {
	return s.step(e.to, step.Input{Messages: []step.Message{{Peer: e.from, Body: e.body}}}, nil)
}

// drain completes all fsyncs and delivers all messages.
func (s *schedule) drain() []step.Reply { return s.drainOnly(func(envelope) bool { return true }) }

// drainOnly is like drain, but loses the messages between nodes that do not pass.
func (s *schedule) drainOnly(passes func(envelope) bool) (replies []step.Reply) {
	for {
		for k := range s.hosts {
			s.sync(k)
		}
		all := s.inFlight
		if len(all) == 0 {
			return replies
		}
		s.inFlight = nil
		for _, e := range all {
			if e.from == e.to || passes(e) {
				replies = append(replies, s.deliver(e)...)
			}
		}
	}
}

func (s *schedule) submit(k int, ops ...bench.Op) {
	var in step.Input
	for _, op := range ops {
		s.calls++
		op.Arg, op.Size = s.calls, bench.MinValueSize
		in.Calls = append(in.Calls, replica.Call{Session: s.calls, Seq: 1, Op: op})
	}
	s.step(k, in, nil)
}

func (s *schedule) recoverAny(n *node) {
	r := s.rand.IntN(len(n.rows))
	if open := n.rows[r].undecided(n.rows[r].top); len(open) > 0 {
		n.takeOver(n.instance(id{r, open[0]}))
	}
}

// disturb performs random actions. Each schedule has its own rates, and its own links that lose everything.
func (s *schedule) disturb() {
	nodes := len(s.hosts)
	recoveries, restarts := s.rand.IntN(3)*5, s.rand.IntN(2)*3
	losesCommits := s.rand.IntN(2) == 0
	cut := s.rand.Uint64() & s.rand.Uint64()
	for range 1 + s.rand.IntN(3) {
		s.submit(s.rand.IntN(nodes), bench.Op{Kind: []bench.Kind{bench.Read, bench.Write, bench.Write}[s.rand.IntN(3)]})
	}
	for range s.rand.IntN(30 * nodes) {
		k := s.rand.IntN(nodes)
		switch dice := s.rand.IntN(100); {
		case dice < recoveries:
			s.step(k, step.Input{}, s.recoverAny)
		case dice < recoveries+restarts:
			s.restart(k)
		case dice < 50 || len(s.inFlight) == 0:
			s.sync(k)
		case dice < 55:
			s.deliver(s.inFlight[s.rand.IntN(len(s.inFlight))])
		default:
			e := s.take(s.rand.IntN(len(s.inFlight)))
			lost := cut>>(e.from*nodes+e.to)&1 == 1 || losesCommits && e.is(msgCommit)
			if e.from == e.to || !lost {
				s.deliver(e)
			}
		}
	}
}

// finish stops as many nodes as the protocol tolerates. The others must execute all that they know of.
func (s *schedule) finish() (err error) {
	order := s.rand.Perm(len(s.hosts))
	majority := len(order)/2 + 1
	for _, k := range order[majority:] {
		s.hosts[k] = host{}
	}
	s.inFlight = slices.DeleteFunc(s.inFlight, func(e envelope) bool { return e.from != e.to })
	for range 200 {
		for _, k := range order[:majority] {
			s.step(k, step.Input{Ticks: 1}, nil)
		}
		s.drain()
		if err = s.agree(order[:majority]); err == nil || s.err != nil {
			return s.err
		}
	}
	return err
}

func (s *schedule) agree(nodes []int) error {
	for _, k := range nodes {
		n := s.audit.nodes[k]
		if err := n.unfinished(); err != nil {
			return err
		}
		if n.store.digest != s.audit.nodes[nodes[0]].store.digest {
			return fmt.Errorf("nodes %d and %d differ", k, nodes[0])
		}
	}
	return nil
}

func TestArbitrarySchedules(t *testing.T) {
	for seed := range testenv.SeedRange(4000, 100_000) {
		s := newSchedule(seed, []int{3, 3, 4, 5, 5, 5, 5, 6, 7}[seed%9])
		for range 1 + s.rand.IntN(2) {
			s.disturb()
		}
		if err := s.finish(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
