package percolator

import "slices"

// A client sends requests to the leaders of shards, and retransmits them. All requests are idempotent.
type client struct {
	*leader
	seq     uint64
	bySeq   map[uint64]*pending
	inOrder []*pending // may include finished ones
	terms   []uint64   // by shard: the term of the leader that was sent the requests
}

type pending struct {
	request            *request
	to                 int
	resendAt, deadline int
	done               func(result) // nil once it has finished
}

func newClient(l *leader) *client {
	return &client{leader: l, bySeq: make(map[uint64]*pending), terms: make([]uint64, len(l.node.Shards()))}
}

// call sends a request. Unless it is canceled, done is called once, after call has returned.
func (c *client) call(shard int, body payload, timeout int, done func(result)) *pending {
	c.seq++
	p := &pending{
		request:  &request{requestID{c.node.Shard(), c.term, c.seq}, body},
		to:       shard,
		deadline: c.node.Now() + timeout,
		done:     done,
	}
	c.bySeq[c.seq] = p
	c.inOrder = append(c.inOrder, p)
	c.transmit(p)
	return p
}

func (c *client) transmit(p *pending) {
	p.resendAt = c.node.Now() + c.heartbeatTicks()
	c.send(p.to, p.request)
}

func (c *client) cancel(p *pending) {
	p.done = nil
	delete(c.bySeq, p.request.id.seq)
}

func (c *client) complete(p *pending, r result) {
	done := p.done
	c.cancel(p)
	done(r)
}

func (c *client) onResponse(m *response) {
	if p := c.bySeq[m.id.seq]; p != nil && p.request.id == m.id {
		c.complete(p, m.result)
	}
}

func (c *client) tick() {
	for _, p := range c.inOrder {
		switch now := c.node.Now(); {
		case p.done == nil:
		case now >= p.deadline:
			c.complete(p, resultOf(timedOut))
		case now >= p.resendAt && p.to != c.node.Shard():
			c.transmit(p)
		}
	}
	c.inOrder = slices.DeleteFunc(c.inOrder, func(p *pending) bool { return p.done == nil })
}

// followLeaders retransmits at once to a shard that has a new leader.
func (c *client) followLeaders() {
	for shard, term := range c.terms {
		if shard == c.node.Shard() || term == c.node.LeaderTerm(shard) {
			continue
		}
		c.terms[shard] = c.node.LeaderTerm(shard)
		for _, p := range c.inOrder {
			if p.done != nil && p.to == shard {
				c.transmit(p)
			}
		}
	}
}
