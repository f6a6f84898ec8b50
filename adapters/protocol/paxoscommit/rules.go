package paxoscommit

import (
	"math/bits"
	"math/rand/v2"
	"slices"

	"nines/adapters/commit"
	"nines/adapters/replica/step"
)

// rules implements Paxos Commit on one node, which acts as coordinator (the leader of ballot 0),
// participant, acceptor and, when needed, leader of higher ballots.
type rules struct {
	*commit.Node
	f       int
	self    int
	members int
	rand    *rand.Rand

	heartbeat, election int // heartbeat interval and election timeout, in ticks

	// By coordinator: its transactions with a Seq in [floor, low) have finished. The floor excludes
	// transactions of earlier epochs.
	lows, floors []uint64
	floor        uint64 // first Seq of this epoch, or 0 if not yet known

	acceptor  acceptor
	campaigns campaigns
	ends      ends
	suspects  []int // by node: the tick until which this coordinator suspects it to be down
}

func newRules(f int, n *commit.Node, sc *step.Config) *rules {
	nodes := len(sc.Members)
	return &rules{
		Node: n, f: f, self: sc.Self, members: nodes, rand: sc.Rand,
		heartbeat: sc.HeartbeatTicks, election: sc.ElectionTicks,
		lows: make([]uint64, nodes), floors: make([]uint64, nodes),
		acceptor:  acceptor{entries: make(map[commit.ID]*entry)},
		campaigns: campaigns{byID: make(map[commit.ID]*campaign)},
		ends:      ends{pending: make([][]commit.ID, nodes)},
		suspects:  make([]int, nodes),
	}
}

// acceptors returns the 2F+1 nodes that store a transaction's votes: its coordinator, then its other
// participants, then other nodes, each in ring order from the coordinator. The first F+1 suffice while
// they are up.
func (m *rules) acceptors(t *commit.Txn) []int {
	list := make([]int, 0, 2*m.f+1)
	for _, participates := range []bool{true, false} {
		for d := range m.members {
			node := (t.ID.Node + d) % m.members
			if len(list) < 2*m.f+1 && (d == 0 || slices.Contains(t.Participants, node)) == participates {
				list = append(list, node)
			}
		}
	}
	return list
}

// nodeSet is a set of node indexes or participant indexes.
type nodeSet uint64

func (s *nodeSet) add(i int)     { *s |= 1 << i }
func (s nodeSet) has(i int) bool { return s&(1<<i) != 0 }
func (s nodeSet) len() int       { return bits.OnesCount64(uint64(s)) }

// send sends a message to another node, or handles it immediately if it is addressed to this one.
func (m *rules) send(to int, body message) {
	if to == m.self {
		m.Message(to, body)
		return
	}
	m.Node.Send(to, body, body.wireSize())
}

// Message implements [commit.Protocol].
func (m *rules) Message(from int, body any) {
	m.suspects[from] = 0
	switch b := body.(type) {
	case *request:
		m.onRequest(b)
	case granted:
		m.onGranted(b.l)
	case *refusal:
		m.onRefusal(b)
	case *ballot0:
		m.onBallot0(b)
	case accepted:
		m.onAcceptedHere(b)
	case *phase1a:
		m.onPhase1a(from, b)
	case *phase1b:
		m.onPhase1b(from, b)
	case *phase2a:
		m.onPhase2a(from, b)
	case *phase2b:
		m.onPhase2b(from, b)
	case *outpaced:
		m.onOutpaced(b)
	case *outcome:
		m.onOutcome(b)
	case durableEnds:
		m.sendEnded(b)
	case *ended:
		m.onEnded(from, b)
	case *inquiry:
		m.onInquiry(from, b)
	}
}

// Tick implements [commit.Protocol].
func (m *rules) Tick() {
	m.tickOpen()
	m.tickInDoubt()
	m.tickCampaigns()
	m.tickEntries()
	m.flushEnds()
}
