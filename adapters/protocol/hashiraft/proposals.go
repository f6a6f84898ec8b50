package hashiraft

import (
	"sync"

	"nines/adapters/replica"
	"nines/bench"
)

// proposals queues the leader's pending commands in the order in which they are passed to the library.
//
// Waiting on the library's futures would cost a goroutine or wake-up per command, and would hang if the
// library stopped with the command in its queue. But a leader appends commands in submission order, and
// all entries of its term are its own, so they are applied in queue order. A command that the library
// refuses, because a leadership change began after its submission, is detected when a later one is applied.
type proposals struct {
	wake chan struct{} // capacity 1; signals new commands

	mu     sync.Mutex
	closed bool
	lead   *leadership // nil unless this node is the leader
	queue  []proposal
	front  int // index in queue of the first uncompleted command
	taken  int // index in queue of the first command not yet passed to the library
}

type proposal struct {
	call replica.Call
	data []byte
}

// leadership is one term of this node as leader.
type leadership struct {
	term  uint64
	start uint64        // last log index when the term began; covers all earlier committed entries
	lost  chan struct{} // closed when the leadership ends
}

func newProposals() *proposals { return &proposals{wake: make(chan struct{}, 1)} }

// leads returns the current leadership, or nil.
func (p *proposals) leads() *leadership {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lead
}

// add queues a command. It returns false if this node is not the leader.
func (p *proposals) add(c replica.Call, data []byte) bool {
	p.mu.Lock()
	if p.lead == nil {
		p.mu.Unlock()
		return false
	}
	p.queue = append(p.queue, proposal{c, data})
	first := p.taken == len(p.queue)-1
	p.mu.Unlock()
	if first {
		select {
		case p.wake <- struct{}{}:
		default:
		}
	}
	return true
}

// take appends to b the commands that have not yet been passed to the library.
func (p *proposals) take(b [][]byte) [][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := p.taken; i < len(p.queue); i++ {
		b = append(b, p.queue[i].data)
	}
	p.taken = len(p.queue)
	return b
}

// beginTerm starts a leadership. It returns false if that term has already started or the queue is
// closed.
func (p *proposals) beginTerm(l *leadership) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || p.lead != nil && p.lead.term == l.term {
		return false
	}
	p.lead = l
	return true
}

// endTerm ends the leadership, if there is one. Commands that were passed to the library have an unknown
// outcome, as with its ErrLeadershipLost. The others had no effect, and fail with notLeader.
func (p *proposals) endTerm(notLeader error) {
	p.mu.Lock()
	if p.lead == nil {
		p.mu.Unlock()
		return
	}
	close(p.lead.lost)
	p.lead = nil
	lost, refused := p.queue[p.front:p.taken], p.queue[p.taken:]
	p.queue, p.front, p.taken = nil, 0, 0
	p.mu.Unlock()
	for i := range lost {
		lost[i].call.Complete(bench.Reply{}, replica.ErrLost)
	}
	for i := range refused {
		refused[i].call.Complete(bench.Reply{}, notLeader)
	}
}

// close ends the leadership and prevents new ones.
func (p *proposals) close(down error) {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.endTerm(down)
}

// applied is a command that the state machine has applied.
type applied struct {
	term, session, seq uint64
	reply              bench.Reply
	err                error
}

// A completion is a call with its result.
type completion struct {
	call  replica.Call
	reply bench.Reply
	err   error
}

// match dequeues the calls that the applied commands complete, and appends them to out.
func (p *proposals) match(done []applied, out []completion) []completion {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lead == nil {
		return out
	}
	for _, d := range done {
		if d.term != p.lead.term {
			continue
		}
		at := p.find(d.session, d.seq)
		if at < 0 {
			continue
		}
		for i := p.front; i < at; i++ { // the library refused these commands, since a later one was applied
			out = append(out, completion{p.queue[i].call, bench.Reply{}, replica.ErrLost})
		}
		out = append(out, completion{p.queue[at].call, d.reply, d.err})
		p.front = at + 1
	}
	p.compact()
	return out
}

// find returns the queue index of a pending command, or -1.
func (p *proposals) find(session, seq uint64) int {
	for i := p.front; i < p.taken; i++ {
		if c := &p.queue[i].call; c.Session == session && c.Seq == seq {
			return i
		}
	}
	return -1
}

// compact moves the queue to the start of its array once half of it is consumed, which takes amortized
// constant time.
func (p *proposals) compact() {
	if 2*p.front < len(p.queue) {
		return
	}
	n := copy(p.queue, p.queue[p.front:])
	clear(p.queue[n:])
	p.queue = p.queue[:n]
	p.taken -= p.front
	p.front = 0
}
