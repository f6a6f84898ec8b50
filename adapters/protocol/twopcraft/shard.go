package twopcraft

import (
	"nines/adapters/commit"
	"nines/adapters/protocol/raftshard"
)

// A shard is the [raftshard.Protocol] of a [commit.Replica].
type shard struct {
	node    *raftshard.Node
	rules   func(*commit.Node) commit.Rules
	replica *commit.Replica
}

func (s *shard) Apply(entry []byte, received int) error { return s.replica.Apply(entry, received) }

func (s *shard) Snapshot() []byte { return s.replica.Snapshot() }

// Restore takes nil for the initial state.
func (s *shard) Restore(snapshot []byte) error {
	amongShards := *s.node.Env()
	amongShards.Self = s.node.Shard()
	amongShards.Members = s.node.Shards()
	restored, err := commit.NewReplica(amongShards, s.rules, snapshot, s.node.Now())
	if err != nil {
		return err
	}
	s.replica = restored
	return nil
}

func (s *shard) Status() raftshard.Status {
	status := s.replica.Status()
	return raftshard.Status{Digest: status.Digest, InDoubt: status.InDoubt, Locks: status.Locks}
}

func (s *shard) Lead(uint64) (raftshard.Leader, error) {
	protocol, err := s.replica.Lead(s.node.Now())
	if err != nil {
		return nil, err
	}
	return &leader{node: s.node, protocol: protocol}, nil
}
