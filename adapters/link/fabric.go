// Package link simulates the network of an in-process cluster. A [Fabric] has one directed link for each
// ordered pair of nodes, with configurable delay and faults.
//
// Messages between two attached endpoints arrive in order and at
// most once, but may be lost silently. Messages that a node sent before it was detached still arrive.
// Messages sent to it do not reach the next endpoint attached under its name. Faults ([chaos.LinkFault])
// can also duplicate or reorder messages. A message that is held back for reordering behaves like a
// datagram, and reaches whichever endpoint has the name when it arrives.
//
// A message arrives after the delay of the [Profile] plus any delay from link faults ([Fabric.HurtLink]),
// but never before the previous message. On a link without delay and with nothing in flight, the sender
// calls the receiver's handler directly.
//
// With Config.Bandwidth, a node transmits its messages one after the other, whichever node they are for.
//
// With Config.TCP, faults apply to the packets of a model of TCP. A lost message is then retransmitted, and
// delays those behind it. A payload can choose among several connections with a method Connection() uint8,
// and order holds only within a connection.
//
// The model follows Linux. A packet is sent again once a later one is acknowledged, or as a tail loss probe. The
// retransmission timeout is the round-trip time plus at least 200 ms, and doubles each time. The sender then has one
// packet in flight. As in etcd's peer transport, the messages of a connection are discarded after 5 s without progress.
// A lost SYN costs 1 s.
//
// This package is an implementation detail of nines.
package link

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/internal/eventloop"
)

// DefaultQueue is the default limit of messages in flight on one link.
const DefaultQueue = 1 << 16

// Config configures a [Fabric].
type Config struct {
	Nodes   []string // all names, in a fixed order
	Spares  []string // additional nodes, placed at the sites of Nodes in round-robin order
	Profile Profile  // the zero Profile adds no delay
	Seed    uint64   // seeds loss, jitter and other random decisions

	// Bandwidth is how many bytes per second each node can send to all others together, or 0 for no limit.
	Bandwidth int

	// Precise waits for delayed messages with a high-resolution timer, which is accurate to tens of
	// microseconds but does not work in virtual time. Otherwise the fabric uses package time, which
	// rounds real-time waits up to a millisecond.
	Precise bool

	// Agenda is the event loop that runs all senders and receivers and delivers delayed messages. If it
	// is nil, the fabric uses goroutines and package time.
	Agenda *eventloop.Loop

	// Queue limits the messages in flight on one link. Further messages are dropped and counted as
	// overflow. Zero means DefaultQueue.
	Queue int

	// TCP makes links retransmit, back off and reconnect. It changes nothing until a link has a fault.
	TCP bool
}

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	for i, n := range c.names() {
		if n == "" || slices.Contains(c.names()[:i], n) {
			return fmt.Errorf("link: node name %q: names must be unique and not empty", n)
		}
	}
	if c.Queue < 0 {
		return fmt.Errorf("link: queue of %d messages, want 1 or more, or 0 for %d", c.Queue, DefaultQueue)
	}
	_, err := c.Profile.Delays(len(c.Nodes))
	return err
}

func (c Config) names() []string { return slices.Concat(c.Nodes, c.Spares) }

// A Fabric is the set of links between all nodes. It is safe for concurrent use.
type Fabric struct {
	bandwidth int
	queue     int
	tcp       bool
	loop      *eventloop.Loop // if nil, the fabric uses goroutines and package time
	start     time.Time       // time origin, if there is no loop
	nodes     map[string]*node
	links     []*link // excludes links from a node to itself, which have no faults

	mu       sync.Mutex    // guards the fields below and parts of link; never held while waiting
	due      dueHeap       // the links with messages in flight
	sleep    time.Duration // when the delivery goroutine wakes, since start; 0 if it is awake
	timers   *link         // connects no nodes; its held-back messages are the wake-ups of streams
	closed   bool
	overflow uint64

	waiter waiter
	done   chan struct{} // closed when the delivery goroutine has exited
}

// A node is a name and the endpoint currently attached under it.
type node struct {
	name     string
	attached atomic.Pointer[Endpoint]
	out, in  []*link // the node's links, excluding the link to itself
	to       map[string]*link

	// With a bandwidth, guarded by Fabric.mu:
	free    time.Duration // when its last message has been transmitted, since Fabric.start
	sending time.Duration // how long all its transmissions take
}

// New returns a fabric with no attached endpoints. The caller must close it.
func New(cfg Config) (*Fabric, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	f := &Fabric{
		bandwidth: cfg.Bandwidth,
		queue:     cfg.Queue,
		tcp:       cfg.TCP,
		loop:      cfg.Agenda,
		start:     time.Now(),
		nodes:     make(map[string]*node),
		done:      make(chan struct{}),
	}
	f.timers = &link{f: f, heapIndex: -1}
	if f.queue == 0 {
		f.queue = DefaultQueue
	}
	names := cfg.names()
	for _, name := range names {
		f.nodes[name] = &node{name: name, to: make(map[string]*link)}
	}
	for i, from := range names {
		for j, to := range names {
			f.connect(f.nodes[from], f.nodes[to], cfg.Profile.delay(i, j), cfg.Seed)
		}
	}
	if f.loop != nil {
		f.waiter, f.sleep = &loopWaiter{f, f.loop.NewTimer(func() { f.deliverDue() })}, forever
		close(f.done) // there is no delivery goroutine
		return f, nil
	}
	var err error
	if f.waiter, err = newWaiter(cfg.Precise); err != nil {
		return nil, err
	}
	go f.deliver()
	return f, nil
}

func (f *Fabric) connect(from, to *node, delay time.Duration, seed uint64) {
	name := fnv.New64a()
	fmt.Fprintf(name, "%q -> %q", from.name, to.name)
	l := &link{
		f: f, from: from, to: to,
		base: delay, heapIndex: -1,
		rand: rand.New(rand.NewPCG(seed, name.Sum64())),
	}
	l.setFaults(nil)
	from.to[to.name] = l
	if from != to {
		f.links = append(f.links, l)
		from.out, to.in = append(from.out, l), append(to.in, l)
	}
}

// Attach returns a new endpoint for a starting node.
func (f *Fabric) Attach(name string) (*Endpoint, error) {
	n := f.nodes[name]
	if n == nil {
		return nil, fmt.Errorf("link: attaching %q: no such node", name)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.closed:
		return nil, fmt.Errorf("link: attaching %s: the fabric is closed", name)
	case n.attached.Load() != nil:
		return nil, fmt.Errorf("link: attaching %s: already attached", name)
	}
	e := &Endpoint{f: f, node: n, idle: make(chan struct{})}
	n.attached.Store(e)
	for _, l := range n.in {
		l.dropBacklog()
	}
	return e, nil
}

// Cost returns the number and total size of the messages sent, including lost ones. Messages from a node
// to itself are not counted.
func (f *Fabric) Cost() (messages, bytes uint64) {
	for _, l := range f.links {
		messages += l.messages.Load()
		bytes += l.bytes.Load()
	}
	return messages, bytes
}

// Sending returns how long the messages of a node have taken of its bandwidth, without those that still wait.
func (f *Fabric) Sending(name string) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := f.nodes[name]
	return n.sending - max(0, n.free-f.now())
}

// Overflow returns how many messages were dropped because a link's queue was
// full.
func (f *Fabric) Overflow() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.overflow
}

// Flying returns how many messages are in flight from one node to another.
func (f *Fabric) Flying(from, to string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.nodes[from].to[to].inFlight()
}

// Close detaches all endpoints, drops messages in flight and stops the fabric.
func (f *Fabric) Close() {
	f.mu.Lock()
	f.closed = true
	f.mu.Unlock()
	f.waiter.wake()
	<-f.done
	for _, n := range f.nodes {
		if e := n.attached.Load(); e != nil {
			e.Detach()
		}
	}
}

func (f *Fabric) now() time.Duration {
	if f.loop != nil {
		return f.loop.Elapsed()
	}
	return time.Since(f.start)
}
