package etcdraft

import (
	"sync/atomic"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// memoryLog is the library's MemoryStorage with the latest snapshot's data stored separately.
// MemoryStorage copies a snapshot whenever it is created or read, which took 5% of the CPU time when it
// included the data.
type memoryLog struct {
	*raft.MemoryStorage                          // its snapshots hold only metadata
	state               atomic.Pointer[snapshot] // the latest snapshot with its data
	minSnapshotIndex    atomic.Uint64            // snapshots before this index lack a current member
}

func newMemoryLog() *memoryLog { return &memoryLog{MemoryStorage: raft.NewMemoryStorage()} }

// Snapshot implements [raft.Storage].
func (l *memoryLog) Snapshot() (*pb.Snapshot, error) {
	s, err := l.MemoryStorage.Snapshot()
	if err != nil {
		return nil, err
	}
	state := l.state.Load()
	index := s.GetMetadata().GetIndex()
	if state == nil || state.index != index || index < l.minSnapshotIndex.Load() { // a newer snapshot is on its way
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	s.Data = state.data
	return s, nil
}

// restart discards the log and restarts it after s.
func (l *memoryLog) restart(s *pb.Snapshot) error {
	m := s.GetMetadata()
	if err := l.ApplySnapshot(&pb.Snapshot{Metadata: m}); err != nil {
		return err
	}
	l.state.Store(received(s))
	return nil
}

// setSnapshot makes s the latest snapshot without compacting the log.
func (l *memoryLog) setSnapshot(s *snapshot) error {
	if _, err := l.CreateSnapshot(s.index, s.conf, nil); err != nil {
		return err
	}
	l.state.Store(s)
	return nil
}

// snapshot is a copy of the state machine.
type snapshot struct {
	index, term uint64
	conf        *pb.ConfState // the configuration at index; immutable
	data        []byte
}

// received converts a snapshot sent by another node.
func received(s *pb.Snapshot) *snapshot {
	m := s.GetMetadata()
	return &snapshot{m.GetIndex(), m.GetTerm(), m.GetConfState(), s.Data}
}

func (s *snapshot) message() *pb.Snapshot {
	return &pb.Snapshot{
		Data:     s.data,
		Metadata: &pb.SnapshotMetadata{ConfState: s.conf, Index: new(s.index), Term: new(s.term)},
	}
}
