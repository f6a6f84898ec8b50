package epaxos

import (
	"slices"
	"testing"

	"nines/adapters/replica/step"
)

// These interleavings are too rare for a short random search.

// among passes all messages between some nodes, except decisions.
func among(nodes ...int) func(envelope) bool {
	return func(e envelope) bool {
		return slices.Contains(nodes, e.from) && slices.Contains(nodes, e.to) && !e.is(msgCommit)
	}
}

// preAccept proposes a write of key 1. Only some nodes receive it, and their votes are lost.
func (s *schedule) preAccept(coordinator int, receivers ...int) id {
	s.submit(coordinator, write(1))
	s.drainOnly(func(e envelope) bool { return slices.Contains(receivers, e.to) })
	return id{coordinator, 1}
}

// recover lets the first node of a quorum recover an instance.
func (s *schedule) recover(i id, quorum ...int) {
	s.step(quorum[0], step.Input{}, func(n *node) { n.takeOver(n.instance(i)) })
	s.drainOnly(among(quorum...))
}

func (s *schedule) expect(t *testing.T, node int, i id, noop bool) {
	t.Helper()
	if in := s.audit.nodes[node].instance(i); s.err != nil || in.phase != committed || in.deps.noop() != noop {
		t.Errorf("instance %v is %+v (error: %v), want it committed, as a no-op: %v", i, in.vote, s.err, noop)
	}
}

func TestRecoveryWaitsForASuspect(t *testing.T) {
	for _, coordinatorDies := range []bool{false, true} {
		s := newSchedule(1, 5)
		winner, loser := s.preAccept(0, 2, 3), s.preAccept(1, 4)
		s.hosts[1] = host{}
		s.recover(loser, 4, 0, 2)
		s.step(0, step.Input{Ticks: 1}, nil) // the retransmission completes the fast path
		if coordinatorDies {
			s.drainOnly(among(0, 2, 3))
			s.hosts[0] = host{}
			s.recover(winner, 2, 3, 4) // now each recovery waits for the other
		}
		s.drain()
		for _, k := range []int{4, 2} {
			s.step(k, step.Input{Ticks: 1}, nil)
			s.drain()
		}
		s.expect(t, 3, winner, false)
		s.expect(t, 3, loser, true)
	}
}

func TestRecoveryTakesTheValueOfTheHighestBallot(t *testing.T) {
	s := newSchedule(1, 5)
	s.preAccept(1)
	s.submit(0, write(1))
	s.drainOnly(func(e envelope) bool { return among(0, 1, 2)(e) && !e.is(msgAccept) })
	acceptedByOne := id{0, 1}
	s.recover(acceptedByOne, 1, 3, 4)
	s.recover(acceptedByOne, 3, 0, 2)
	s.expect(t, 3, acceptedByOne, true)
}

// A node that forgot its proposal must not help a conflicting command onto the fast path, because recovery assumes that
// it cannot have.
func TestProposalThatItsCoordinatorForgot(t *testing.T) {
	s := newSchedule(1, 5)
	s.submit(1, write(1))
	s.restart(1)
	s.drainOnly(func(e envelope) bool { return e.to == 4 })
	s.step(1, step.Input{Ticks: 1}, nil)
	s.drainOnly(among(1, 2, 3))
	s.submit(0, write(1))
	s.drainOnly(among(0, 1, 2))
	s.recover(id{0, 1}, 2, 3, 4)
	s.expect(t, 2, id{0, 1}, false)
}

func TestCrashLoopNeitherBlocksOthersNorPilesUpInstances(t *testing.T) {
	s := newSchedule(1, 3)
	orphan := s.preAccept(0, 1, 2)
	for range 30 {
		s.restart(0)
		s.submit(0, write(2))
		for k := range s.hosts {
			s.step(k, step.Input{Ticks: 1}, nil)
		}
		s.drainOnly(func(e envelope) bool { return e.to != 0 }) // it crashes before any response arrives
	}
	s.expect(t, 1, orphan, false)
	if top := s.audit.nodes[0].rows[0].top; top > 2*minReserved {
		t.Errorf("the node has used %d instances", top)
	}
}
