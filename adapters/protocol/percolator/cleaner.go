package percolator

import "slices"

// A cleaner resolves the abandoned locks of its shard, and chooses the safe point.
type cleaner struct {
	*leader
	peers                          []peer // by shard, including its own
	resolving                      map[timestamp]bool
	electedAt, reportAt, collectAt int
}

// A peer is the last progress of a shard's newest known leader.
type peer struct {
	progress
	heard int
}

func newCleaner(l *leader) *cleaner {
	c := &cleaner{leader: l, resolving: make(map[timestamp]bool), electedAt: l.node.Now()}
	c.peers = slices.Repeat([]peer{{heard: c.electedAt}}, len(l.node.Shards()))
	return c
}

func (c *cleaner) tick() {
	if c.node.Now() < c.reportAt {
		return
	}
	c.reportAt = c.node.Now() + c.heartbeatTicks()
	m := &progress{c.term, c.coordinator.newest, c.coordinator.oldest(), c.store.resolved()}
	for shard := range c.peers {
		c.send(shard, m)
	}
}

// onProgress accepts messages in any order, because what an earlier one says stays true.
func (c *cleaner) onProgress(shard int, m *progress) {
	c.coordinator.observe(m.newest) // or an idle coordinator would hold back the safe point
	known := c.peers[shard].term
	if m.term >= known {
		c.peers[shard] = peer{*m, c.node.Now()}
	}
	if m.term > known || shard == c.node.Shard() { // after a failover, and once per heartbeat interval
		c.resolveAbandoned()
	}
}

func (c *cleaner) silentSince(tick int) bool { return c.node.Now()-tick >= c.electionTicks() }

func (c *cleaner) isAbandoned(l *lock) bool {
	switch owner := &c.peers[l.coordinator]; {
	case owner.term > l.term:
		return true
	case owner.term < l.term: // nothing has been heard from it yet
		return c.silentSince(max(l.since, c.electedAt))
	default:
		return owner.oldest > l.start || c.silentSince(max(l.since, owner.heard))
	}
}

func (c *cleaner) resolveAbandoned() {
	var abandoned []timestamp
	for start, l := range c.store.locks {
		if !c.resolving[start] && c.isAbandoned(l) {
			abandoned = append(abandoned, start)
		}
	}
	slices.Sort(abandoned)
	for _, start := range abandoned {
		c.resolve(start, c.store.locks[start].shards[0])
	}
}

// resolve rolls back the primary unless it has committed, and gives the local lock the same outcome.
func (c *cleaner) resolve(start timestamp, primary int) {
	c.resolving[start] = true
	done := func(result) { delete(c.resolving, start) }
	c.client.call(primary, &finish{start, outcome{status: aborted}}, c.callTicks(), func(r result) {
		if r.status == timedOut || c.store.locks[start] == nil {
			done(r)
			return
		}
		if r.status == tooOld { // a commit record would have been kept for this lock
			r.status = aborted
		}
		c.client.call(c.node.Shard(), &finish{start, r.outcome}, c.callTicks(), done)
	})
}

// dueCollect returns a command once per election timeout, and otherwise nil.
func (c *cleaner) dueCollect() *collect {
	if c.node.Now() < c.collectAt {
		return nil
	}
	c.collectAt = c.node.Now() + c.electionTicks()
	command := &collect{safePoint: c.coordinator.oldest()}
	for _, p := range c.peers {
		if !c.silentSince(p.heard) {
			command.safePoint = min(command.safePoint, p.oldest)
		}
		command.resolved = append(command.resolved, p.resolved)
	}
	return command
}
