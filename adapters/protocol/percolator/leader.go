package percolator

import (
	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

// A leader connects the roles that a node has for one term. It implements [raftshard.Leader].
type leader struct {
	cfg      config
	node     *raftshard.Node
	store    *store
	term     uint64
	inbox    []step.Message // whose peers are shards
	lastTick int

	coordinator *coordinator
	client      *client
	server      *server
	cleaner     *cleaner
}

func newLeader(s *shard, term uint64) *leader {
	l := &leader{cfg: s.cfg, node: s.node, store: s.store, term: term, lastTick: -1}
	l.coordinator = &coordinator{leader: l, active: make(map[*attempt]bool)}
	l.client = newClient(l)
	l.server = newServer(l)
	l.cleaner = newCleaner(l)
	return l
}

func (l *leader) Ready() bool { return true }

func (l *leader) Receive(shard int, body any) {
	l.inbox = append(l.inbox, step.Message{Peer: shard, Body: body})
}

func (l *leader) Step() {
	l.handleInbox() // before the timers, which these messages may cancel
	if now := l.node.Now(); now > l.lastTick {
		l.lastTick = now
		l.client.tick()
		l.coordinator.startRetries()
		l.server.dropExpired()
		l.cleaner.tick()
	}
	l.client.followLeaders()
	for _, call := range l.node.StartCalls() {
		l.coordinator.begin(call)
	}
	for again := true; again; again = len(l.inbox) > 0 { // messages between the roles take no time
		l.handleInbox()
		l.server.serveReads()
	}
	l.server.propose()
}

func (l *leader) handleInbox() {
	l.coordinator.requestTimestamps()
	for i := 0; i < len(l.inbox); i++ { // handlers append to it
		switch m := l.inbox[i].Body.(type) {
		case *request:
			l.server.onRequest(m)
		case *response:
			l.client.onResponse(m)
		case *progress:
			l.cleaner.onProgress(l.inbox[i].Peer, m)
		}
		if i == len(l.inbox)-1 {
			l.coordinator.requestTimestamps()
		}
	}
	clear(l.inbox)
	l.inbox = l.inbox[:0]
}

// send delivers a message to this leader exactly once, or sends it to the leader of another shard.
func (l *leader) send(shard int, m payload) {
	if shard == l.node.Shard() {
		l.Receive(shard, m)
		return
	}
	l.node.SendOrRelay(shard, m, m.size())
}

func (l *leader) heartbeatTicks() int { return l.node.Env().HeartbeatTicks }
func (l *leader) electionTicks() int  { return l.node.Env().ElectionTicks }

// callTicks is the timeout of a request that is worth waiting for as long as a client may.
func (l *leader) callTicks() int { return raftshard.CallTimeout * l.electionTicks() }

// reached reports a failpoint. As in the other commit protocols, a transaction within one shard has none.
func (l *leader) reached(name string, p *prewrite) {
	if len(p.shards) == 1 {
		return
	}
	point := replica.Point{Name: name, Txn: p.label, Coordinator: l.node.LeaderName(p.coordinator)}
	for _, shard := range p.shards {
		point.Participants = append(point.Participants, l.node.LeaderName(shard))
	}
	out := l.node.Out()
	out.Points = append(out.Points, point)
}
