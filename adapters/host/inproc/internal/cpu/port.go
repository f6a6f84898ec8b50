package cpu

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

// A forwardedRequest is a message that carries a client's request to the leader. It costs as much as any message, but
// waits with the requests.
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
	c.add(&c.outbox, job{free: isFree(payload), pass: p.send, peer: to, payload: payload, size: size})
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
		to := &c.messages
		if _, ok := payload.(forwardedRequest); ok {
			to = &c.requests
		}
		c.add(to, job{free: isFree(payload), pass: handle, peer: from, payload: payload, size: size})
	})
}

// QueuesRequests reports whether a request that arrives now must wait.
func (p *Port) QueuesRequests() bool { return p.cpu.queues() }

// QueueRequest calls serve once the CPU has got to a client's request.
func (p *Port) QueueRequest(size int, serve func()) {
	c := p.cpu
	c.add(&c.requests, job{serve: serve, size: size})
}

// Respond calls send once the CPU has done the work that the replica has reported so far. The cost of the request has
// paid for the response itself.
func (p *Port) Respond(send func()) {
	c := p.cpu
	c.mu.Lock()
	owes := c.costs.Of(c.owed) > 0
	c.mu.Unlock()
	if !owes {
		send()
		return
	}
	c.add(&c.responses, job{serve: send})
}

// isFree reports whether a message is a retransmission of nines or its adapters. A server leaves those to TCP, which does
// not repeat what a busy receiver has yet to read. They would amplify an overload that the protocol does not.
func isFree(payload any) bool {
	switch m := payload.(type) {
	case redundantMessage:
		return true
	case forwardedRequest:
		return m.Forwarded()
	}
	return false
}
