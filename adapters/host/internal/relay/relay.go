//go:build linux

package relay

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"

	"nines/adapters/link"
	"nines/chaos"
)

// A Relay forwards the packets of links that have faults or added delay. Its methods are safe for
// concurrent use.
type Relay struct {
	fabric *link.Fabric
	nodes  []string
	ends   map[string]*link.Endpoint
	links  map[[2]string]*linkState

	affected atomic.Pointer[Traffic]

	taps    []*Tap
	readers sync.WaitGroup
	closed  atomic.Bool
	lost    atomic.Uint64 // packets that could not be written to their destination

	mu       sync.Mutex
	failures []string // taps that failed and links that could not be restored
}

// New returns a relay for the given paths. Links to which cfg adds a delay are always diverted. A path
// may also start or end at [chaos.Clients], whose index follows those of the nodes and whose links have
// no added delay. The caller must close the relay.
func New(cfg link.Config, paths []Path) (*Relay, error) {
	cfg, err := cfg.WithEnds(chaos.Clients)
	if err != nil {
		return nil, err
	}
	cfg.Precise = true
	cfg.TCP = false // the packets already belong to real connections
	fabric, err := link.New(cfg)
	if err != nil {
		return nil, err
	}
	r := &Relay{fabric: fabric, nodes: cfg.Nodes, ends: make(map[string]*link.Endpoint), links: make(map[[2]string]*linkState)}
	r.Affect(Traffic{All: true})
	if err := r.connect(cfg, paths); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Relay) connect(cfg link.Config, paths []Path) (err error) {
	for _, from := range cfg.Nodes {
		for _, to := range cfg.Nodes {
			r.links[[2]string{from, to}] = &linkState{relay: r, From: from, To: to}
		}
	}
	for _, w := range paths {
		r.between(w.From, w.To).Path = w
	}
	for _, name := range cfg.Nodes {
		if r.ends[name], err = r.fabric.Attach(name); err != nil {
			return err
		}
		r.ends[name].Handle(func(from string, frame any) { r.between(from, name).deliver(frame.([]byte)) })
	}
	delays, err := cfg.Profile.Delays(len(cfg.Nodes))
	if err != nil {
		return err
	}
	for i, from := range cfg.Nodes {
		for j, to := range cfg.Nodes {
			if w := r.between(from, to); delays[i][j] > 0 && w.Divert != nil {
				if err := w.acquire(); err != nil {
					return fmt.Errorf("divert the link from %s to %s to the relay: %w", from, to, err)
				}
			}
		}
	}
	return nil
}

func (r *Relay) between(from, to string) *linkState { return r.links[[2]string{from, to}] }

// AddTap starts relaying the frames that the node from sends to t. The relay closes t.
func (r *Relay) AddTap(from string, t *Tap) {
	r.mu.Lock()
	r.taps = append(r.taps, t)
	r.mu.Unlock()
	r.readers.Go(func() { r.readTap(from, t) })
}

func (r *Relay) readTap(from string, t *Tap) {
	for {
		frame, err := t.next()
		switch {
		case r.closed.Load():
			return
		case err != nil:
			r.recordFailure(fmt.Sprintf("the relay of %s (%v)", from, err))
			return
		}
		if len(frame) < vnetHeaderLen+ethHeaderLen {
			continue
		}
		to := int(binary.BigEndian.Uint16(Header(frame)[4:])) // the destination MAC address ends in the node's index; see Address
		if to >= len(r.nodes) || r.nodes[to] == from {
			continue // the frame is not addressed to another node
		}
		r.forward(r.between(from, r.nodes[to]), frame)
	}
}

// forward sends a frame over its link.
func (r *Relay) forward(w *linkState, frame []byte) {
	s := parseSegment(frame[vnetHeaderLen+ethHeaderLen:])
	if !r.Affected().includes(s.from, s.to) {
		_ = w.Write(frame) // traffic that faults do not affect; if the write fails, its sender retransmits
		return
	}
	if !s.tcp {
		w.nonTCP.Add(1)
	}
	// A one-way cut drops data but not pure ACKs. Otherwise TCP would soon stall the opposite direction
	// too.
	if s.pureACK && w.cuts.Load() > 0 && r.between(w.To, w.From).cuts.Load() == 0 {
		w.deliver(frame)
		return
	}
	r.ends[w.From].Send(w.To, frame, len(frame)-vnetHeaderLen)
}

// HurtLink implements [chaos.Linker]. The fault applies to packets as it does to the messages of
// in-process nodes, but TCP changes the effect: it retransmits lost packets, so a message is late rather
// than lost. A one-way cut lets pure ACKs through, because data must still flow in the opposite
// direction. For a reset, the caller must abort the connections with [Namespace.Disconnect].
func (r *Relay) HurtLink(from, to string, f chaos.LinkFault) (heal func() chaos.LinkHarm, err error) {
	w := r.between(from, to)
	if w == nil || w.Divert == nil {
		return nil, fmt.Errorf("inject a fault into the link from %q to %q: the link does not start on this machine", from, to)
	}
	healFabric, err := r.fabric.HurtLink(from, to, f)
	if err != nil {
		return nil, err
	}
	if err := w.acquire(); err != nil {
		healFabric()
		return nil, fmt.Errorf("inject a fault into the link from %s to %s: %w", from, to, err)
	}
	join := func() {}
	if f.Cut {
		join = r.Cut(from, to)
	}
	nonTCP := w.nonTCP.Load()
	return sync.OnceValue(func() chaos.LinkHarm {
		join()
		harm := healFabric()
		w.release()
		w.restore()
		if w.nonTCP.Load() == nonTCP {
			harm = visibleToTCP(harm)
		}
		return harm
	}), nil
}

// Cut records that a link is cut, until the returned function is called. The link may start on another
// machine. The relay needs this to tell one-way cuts from two-way cuts.
func (r *Relay) Cut(from, to string) (join func()) {
	w := r.between(from, to)
	w.cuts.Add(1)
	return sync.OnceFunc(func() { w.cuts.Add(-1) })
}

// visibleToTCP converts the effect on packets into the effect on a TCP application: TCP discards
// duplicates and turns reordering into delay.
func visibleToTCP(h chaos.LinkHarm) chaos.LinkHarm {
	h.Delayed += h.Reordered
	h.Reordered, h.Duplicated = 0, 0
	return h
}

// Hurts implements [chaos.Sufferer]. Besides the active faults, it lists failures of the relay and
// packets that were lost without a fault.
func (r *Relay) Hurts() []string {
	all := r.fabric.Hurts()
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := r.overflow(); n > 0 {
		all = append(all, fmt.Sprintf("the relay (%d packets lost without a fault: the machine is overloaded)", n))
	}
	return append(all, r.failures...)
}

// Lost returns the number of packets that were lost because the relay could not keep up.
func (r *Relay) Lost() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.overflow()
}

// overflow returns the number of packets lost because the relay could not keep up. r.mu must be held.
func (r *Relay) overflow() uint64 {
	n := r.lost.Load() + r.fabric.Overflow()
	for _, t := range r.taps {
		n += t.Overflow()
	}
	return n
}

func (r *Relay) recordFailure(what string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures = append(r.failures, what)
}

// Close stops the relay. It does nothing if r is nil.
func (r *Relay) Close() error {
	if r == nil {
		return nil
	}
	r.closed.Store(true)
	r.fabric.Close()
	var errs []error
	for _, t := range r.taps {
		errs = append(errs, t.Close())
	}
	r.readers.Wait()
	for _, t := range r.taps {
		errs = append(errs, t.Free())
	}
	return errors.Join(errs...)
}

// countLoss counts a frame as lost if writing it failed.
func (r *Relay) countLoss(err error) {
	if err != nil && !errors.Is(err, os.ErrClosed) {
		r.lost.Add(1)
	}
}
