package calvin

import (
	"slices"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
)

// peers tracks how far all nodes have come. That decides what a node may release, and whether it accepts requests.
type peers struct {
	node     *node
	all      []peer    // by member, including the node itself
	horizons []horizon // by shard

	goal       uint64 // an epoch that all shards should execute soon
	goalRounds int    // since it was set
}

type peer struct {
	progress        // it falls when the peer restarts
	saved           uint64
	subscribedUntil int
	nextCopyAt      int
}

func (ps *peers) self() *peer { return &ps.all[ps.node.env.Self] }

func (ps *peers) of(shard int) []peer {
	return ps.all[ps.node.member(shard, 0):ps.node.member(shard+1, 0)]
}

// best returns the most progress that the nodes of a shard have reported.
func (ps *peers) best(shard int) (best progress) {
	for _, p := range ps.of(shard) {
		best.Sealed = max(best.Sealed, p.Sealed)
		best.Executed = max(best.Executed, p.Executed)
	}
	return best
}

func (ps *peers) onProgress(from int, p progress) {
	ps.all[from].progress = p
	ps.node.clock.observe(p.Sealed)
}

func (ps *peers) onReport(from int, m *report) {
	ps.onProgress(from, m.Progress)
	ps.all[from].saved = max(ps.all[from].saved, m.Saved)
	for shard, h := range m.Horizons {
		ps.horizons[shard].raise(h)
	}
}

func (h *horizon) raise(to horizon) {
	h.Stable = max(h.Stable, to.Stable)
	h.Answered = max(h.Answered, to.Answered)
}

func (ps *peers) round() {
	n := ps.node
	if n.leader != nil {
		// If it has been deposed, the calls of its successor are in later epochs than it has seen sealed.
		ps.horizons[n.shard].raise(horizon{Answered: min(n.settled(), n.sequencer.sealed)})
	}
	for shard := range n.shards {
		ps.horizons[shard].raise(horizon{Stable: ps.savedByMajority(shard)})
		n.sequencer.release(shard, ps.released(shard))
		n.scheduler.verdicts[shard].release(ps.released(shard))
		n.scheduler.results[shard].release(ps.horizons[shard].Answered)
	}
	ps.checkGoal()

	m := &report{ps.self().progress, ps.self().saved, slices.Clone(ps.horizons)}
	for to := range ps.all {
		if to != n.env.Self {
			n.send(to, m, step.Numbers(3+2*n.shards))
		}
	}
}

func (ps *peers) savedByMajority(shard int) uint64 {
	var saved []uint64
	for _, p := range ps.of(shard) {
		saved = append(saved, p.saved)
	}
	slices.Sort(saved)
	return saved[(len(saved)-1)/2]
}

// released returns the epoch up to which no batches and verdicts are kept for a shard. Those of the last election
// timeout stay in any case, so that a node that is slightly behind its majority needs no copy of the state.
func (ps *peers) released(shard int) uint64 {
	n := ps.node
	recent := n.clock.epochsIn(max(0, n.clock.read()-n.env.ElectionTicks))
	return min(ps.horizons[shard].Stable, recent)
}

// checkGoal sets the next goal once every shard has reached the last.
func (ps *peers) checkGoal() {
	ps.goalRounds++
	var sealed uint64
	for shard := range ps.node.shards {
		best := ps.best(shard)
		if best.Executed < ps.goal {
			return
		}
		sealed = max(sealed, best.Sealed)
	}
	ps.goal = sealed + 1
	ps.goalRounds = 0
}

// backlogged reports whether some shard is so far behind that a new request would time out. It counts rounds, so that
// a clock that jumps rejects nothing.
func (ps *peers) backlogged() bool {
	env := &ps.node.env
	return ps.goalRounds*env.HeartbeatTicks > raftshard.CallTimeout*env.ElectionTicks
}
