package raftshard

import (
	"encoding/binary"
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/disk"
	"nines/adapters/replica/step"
	"nines/bench"
)

// shardState is the state machine of a shard's Raft group.
type shardState struct {
	protocol Protocol
	now      func() int
	applied  uint64
	// received has the tick at which each entry that is not applied yet entered the log. The time in doubt counts
	// from then, because a follower may learn of a commit only after the next election.
	received map[uint64]int
	err      error // from the first entry that could not be applied
}

// noteReceived takes the records that Raft has written in a step.
func (s *shardState) noteReceived(records []disk.Record, now int) {
	for _, r := range records {
		if r.Index > s.applied {
			s.received[r.Index] = now
		}
	}
}

func (s *shardState) Apply(index uint64, entry []byte) (bench.Reply, error) {
	received, ok := s.received[index]
	if !ok {
		received = s.now()
	}
	if err := s.protocol.Apply(entry, received); err != nil && s.err == nil {
		s.err = fmt.Errorf("apply entry %d: %w", index, err)
	}
	s.Advance(index)
	return bench.Reply{}, s.err
}

func (s *shardState) Advance(index uint64) {
	s.applied = index
	delete(s.received, index)
}

func (s *shardState) Applied() uint64 { return s.applied }

func (s *shardState) Digest() uint64 { return s.protocol.Status().Digest }

// Snapshot returns the snapshot of the protocol, followed by the applied index.
func (s *shardState) Snapshot() []byte {
	return binary.LittleEndian.AppendUint64(s.protocol.Snapshot(), s.applied)
}

func (s *shardState) Restore(snapshot []byte) error {
	end := len(snapshot) - step.NumberSize
	if end < 0 {
		return fmt.Errorf("%w: a snapshot of %d bytes", commit.ErrDamaged, len(snapshot))
	}
	if err := s.protocol.Restore(snapshot[:end]); err != nil {
		return err
	}
	s.applied = binary.LittleEndian.Uint64(snapshot[end:])
	clear(s.received)
	return nil
}
