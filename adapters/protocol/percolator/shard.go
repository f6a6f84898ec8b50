package percolator

import (
	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica/step"
)

type config struct {
	groups    raftshard.Config
	skipLocks bool // the bug of the negative control
}

// points returns the failpoints. A successful prewrite is a vote, and the commit on the primary is the decision.
func points() []string {
	return []string{twopc.Prepared, twopc.Voted, twopc.Decided, raft.PointElected}
}

func (c config) newNode(env step.Config) (step.Machine, error) {
	return raftshard.NewNode(c.groups, env, func(n *raftshard.Node) (raftshard.Protocol, error) { return c.newShard(n), nil })
}

// A shard is one replica of a store. It implements [raftshard.Protocol].
type shard struct {
	cfg    config
	node   *raftshard.Node
	store  *store
	leader *leader // of the last term that the node has led, or nil
}

func (c config) newShard(n *raftshard.Node) *shard { return &shard{cfg: c, node: n, store: newStore()} }

func (s *shard) Apply(entry []byte, received int) error {
	commands, err := decodeEntry(entry, len(s.node.Shards()))
	if err != nil {
		return err
	}
	if s.leader != nil && s.leader.term != s.node.Log().LeaderTerm() {
		s.leader = nil
	}
	meter := s.node.Env().Meter
	meter.Commands(len(commands))
	for _, c := range commands {
		locked := len(s.store.lockOfKey)
		r, released := c.apply(s.store, received)
		meter.Dependencies(len(s.store.lockOfKey) - locked)
		if s.leader != nil {
			s.leader.server.applied(r, released)
		}
	}
	return nil
}

func (s *shard) Snapshot() []byte { return s.store.encode() }

func (s *shard) Restore(snapshot []byte) error {
	restored, err := decodeStore(snapshot, len(s.node.Shards()), s.node.Now())
	if err != nil {
		return err
	}
	s.store = restored
	return nil
}

func (s *shard) Status() raftshard.Status {
	return raftshard.Status{Digest: s.store.digest, InDoubt: len(s.store.locks), Locks: len(s.store.lockOfKey)}
}

func (s *shard) Lead(term uint64) (raftshard.Leader, error) {
	s.leader = newLeader(s, term)
	return s.leader, nil
}
