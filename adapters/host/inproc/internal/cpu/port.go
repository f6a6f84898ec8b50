package cpu

import "time"

// An Endpoint is a node's connection to its links.
type Endpoint interface {
	Send(to string, payload any, size int)
	HandleSized(fn func(from string, payload any, size int))
}

// A Port passes the messages and requests of a running node through its CPU. It implements [nines/adapters/replica.Port].
type Port struct {
	cpu      *CPU
	node     string
	endpoint Endpoint
	send     func(to string, payload any, size int) // endpoint.Send, allocated once
}

// Port returns the port of the node's replica.
func (c *CPU) Port(node string, e Endpoint) *Port {
	return &Port{cpu: c, node: node, endpoint: e, send: e.Send}
}

// A forwardedRequest is a message that carries a client's request to the leader.
type forwardedRequest interface{ Forwarded() (resent bool) }

// A redundantMessage is one that an adapter sends only because the links may not retransmit.
type redundantMessage interface{ RedundantOverTCP() }

// Send sends a message once the CPU has got to it.
func (p *Port) Send(to string, payload any, size int) {
	c := p.cpu
	if c.free || to == p.node {
		p.endpoint.Send(to, payload, size)
		return
	}
	cost := p.messageCost(payload, size, c.costs.PerMessage)
	c.add(&c.outbox, job{cost: cost, pass: p.send, peer: to, payload: payload, size: size})
}

// Handle sets the handler, which gets each message once the CPU has got to it.
func (p *Port) Handle(fn func(from string, payload any)) {
	c := p.cpu
	handle := func(from string, payload any, _ int) { fn(from, payload) }
	p.endpoint.HandleSized(func(from string, payload any, size int) {
		if from == p.node || !c.queues() {
			fn(from, payload)
			return
		}
		to, fixed := &c.messages, c.costs.PerMessage
		if _, ok := payload.(forwardedRequest); ok {
			to, fixed = &c.requests, c.costs.PerRequest
		}
		c.add(to, job{cost: p.messageCost(payload, size, fixed), pass: handle, peer: from, payload: payload})
	})
}

// QueuesRequests reports whether a request that arrives now must wait.
func (p *Port) QueuesRequests() bool { return p.cpu.queues() }

// QueueRequest calls serve once the CPU has got to a client's request.
func (p *Port) QueueRequest(size int, serve func()) {
	c := p.cpu
	c.add(&c.requests, job{cost: p.cost(size, c.costs.PerRequest), serve: serve})
}

// messageCost is 0 for the retransmissions of nines and its adapters. A server leaves those to TCP, which does not repeat
// what a busy receiver has yet to read. They would amplify an overload that the protocol does not.
func (p *Port) messageCost(payload any, size int, fixed time.Duration) float64 {
	switch m := payload.(type) {
	case redundantMessage:
		return 0
	case forwardedRequest:
		if m.Forwarded() {
			return 0
		}
	}
	return p.cost(size, fixed)
}

func (p *Port) cost(size int, fixed time.Duration) float64 {
	return float64(fixed) + float64(p.cpu.costs.PerKiB)*float64(size)/1024
}
