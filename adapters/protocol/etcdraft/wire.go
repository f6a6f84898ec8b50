package etcdraft

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"nines/adapters/replica"
)

// An envelope wraps a Raft message for package link.
type envelope struct{ *pb.Message }

// Appends implements link.Appender.
func (l envelope) Appends() bool { return len(l.Entries) > 0 || l.Snapshot != nil }

// Connection chooses the TCP connection; see package link.
func (l envelope) Connection() uint8 {
	switch l.GetType() {
	case pb.MsgApp:
		return replica.EntryConnection
	case pb.MsgSnap:
		return replica.SnapshotConnection
	}
	return replica.DefaultConnection
}

// wireSize returns proto.Size(m). It adds up common messages directly, because reflecting over every
// entry for every follower took 10% of the CPU time.
func wireSize(m *pb.Message) int {
	if m.Snapshot != nil || len(m.Responses) > 0 {
		return proto.Size(m)
	}
	size := numberSize(m.To) + numberSize(m.From) + numberSize(m.Term) + numberSize(m.LogTerm) +
		numberSize(m.Index) + numberSize(m.Commit) + numberSize(m.Vote) + numberSize(m.RejectHint)
	if m.Type != nil {
		size += tagSize + protowire.SizeVarint(uint64(*m.Type))
	}
	if m.Reject != nil {
		size += tagSize + 1
	}
	if m.Context != nil {
		size += tagSize + protowire.SizeBytes(len(m.Context))
	}
	for _, e := range m.Entries {
		size += tagSize + protowire.SizeBytes(entrySize(e))
	}
	return size
}

// tagSize is the size of a protobuf tag for field numbers below 16.
const tagSize = 1

func entrySize(e *pb.Entry) int {
	size := numberSize(e.Term) + numberSize(e.Index)
	if e.Type != nil {
		size += tagSize + protowire.SizeVarint(uint64(*e.Type))
	}
	if e.Data != nil {
		size += tagSize + protowire.SizeBytes(len(e.Data))
	}
	return size
}

func numberSize(p *uint64) int {
	if p == nil {
		return 0
	}
	return tagSize + protowire.SizeVarint(*p)
}
