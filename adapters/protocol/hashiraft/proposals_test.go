package hashiraft

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"nines/adapters/replica"
	"nines/bench"
)

// completions records the results of calls, in order.
type completions []string

func (c *completions) Complete(attempt uint64, r bench.Reply, err error) {
	switch {
	case err == nil:
		*c = append(*c, fmt.Sprintf("%d: %d", attempt, r.Value))
	case errors.Is(err, replica.ErrLost):
		*c = append(*c, fmt.Sprintf("%d: lost", attempt))
	default:
		*c = append(*c, fmt.Sprintf("%d: %v", attempt, err))
	}
}

var errElsewhere = errors.New("elsewhere")

const testTerm = 5

// proposalsFixture drives a proposals queue and records its completions.
type proposalsFixture struct {
	t *testing.T
	*proposals
	got completions
}

// enqueue queues an attempt of the session's only command.
func (p *proposalsFixture) enqueue(attempt, session uint64) {
	if !p.add(replica.Call{Session: session, Seq: 1, Attempt: attempt, Done: &p.got}, nil) {
		p.got = append(p.got, fmt.Sprintf("%d: refused", attempt))
	}
}

// propose queues a command and passes it to the library.
func (p *proposalsFixture) propose(attempt, session uint64) {
	p.enqueue(attempt, session)
	p.take(nil)
}

// apply applies one command for each given session, with the session's ID as the reply.
func (p *proposalsFixture) apply(term uint64, sessions ...uint64) {
	var done []applied
	for _, s := range sessions {
		done = append(done, applied{term: term, session: s, seq: 1, reply: bench.Reply{Value: s}})
	}
	for _, a := range p.match(done, nil) {
		a.call.Complete(a.reply, a.err)
	}
}

func TestProposals(t *testing.T) {
	for _, test := range []struct {
		name string
		do   func(*proposalsFixture)
		want []string
	}{
		{"in order", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.propose(2, 102)
			p.apply(testTerm, 101)
			p.propose(3, 103)
			p.apply(testTerm, 102, 103)
		}, []string{"1: 101", "2: 102", "3: 103"}},
		{"an entry of an earlier leader answers nobody", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.apply(testTerm-1, 101)
			p.apply(testTerm, 101)
		}, []string{"1: 101"}},
		{"an entry that nobody waits for is passed over", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.apply(testTerm, 999, 101)
		}, []string{"1: 101"}},
		{"what the library refused is lost", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.propose(2, 102)
			p.propose(3, 103)
			p.apply(testTerm, 103)
		}, []string{"1: lost", "2: lost", "3: 103"}},
		{"two attempts at one command", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.propose(2, 101)
			p.apply(testTerm, 101, 101)
		}, []string{"1: 101", "2: 101"}},
		{"what was not proposed when leadership was lost had no effect", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.enqueue(2, 102)
			p.endTerm(errElsewhere)
			p.propose(3, 103)
			p.apply(testTerm, 101)
		}, []string{"1: lost", "2: elsewhere", "3: refused"}},
		{"a node that has stopped never leads", func(p *proposalsFixture) {
			p.propose(1, 101)
			p.close(errElsewhere)
			if p.beginTerm(&leadership{term: testTerm + 1, lost: make(chan struct{})}) {
				p.t.Error("it does")
			}
			p.propose(2, 102)
		}, []string{"1: lost", "2: refused"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := &proposalsFixture{t: t, proposals: newProposals()}
			l := &leadership{term: testTerm, lost: make(chan struct{})}
			if !p.beginTerm(l) || p.beginTerm(l) {
				t.Error("a leadership does not begin just once")
			}
			test.do(p)
			if !slices.Equal(p.got, test.want) {
				t.Errorf("completed %q, want %q", p.got, test.want)
			}
		})
	}
}

// The queue's memory does not grow with the number of completed commands.
func TestQueueStaysSmall(t *testing.T) {
	p := &proposalsFixture{t: t, proposals: newProposals()}
	p.beginTerm(&leadership{term: testTerm, lost: make(chan struct{})})
	for i := range uint64(10_000) {
		p.propose(i, i)
		if i >= 100 {
			p.apply(testTerm, i-100)
		}
		<-p.wake
	}
	if cap(p.queue) > 1000 {
		t.Errorf("the queue has room for %d, and never held more than 101", cap(p.queue))
	}
	if want := 9900; len(p.got) != want || p.got[want-1] != "9899: 9899" {
		t.Errorf("%d answers, the last %q", len(p.got), p.got[len(p.got)-1])
	}
}
