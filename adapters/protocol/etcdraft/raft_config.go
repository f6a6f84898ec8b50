package etcdraft

import (
	"log/slog"
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/replica"
	"nines/results"
)

// This file holds the code that node and raftMachine share.

// raftConfig returns the library's configuration for member id, whose state machine has applied entries
// up to applied.
func (c Config) raftConfig(id uint64, clock tickTimeouts, log *memoryLog, applied uint64, batch replica.Batch, to *slog.Logger) *raft.Config {
	option := raft.ReadOnlySafe
	if c.Reads == ReadLease {
		option = raft.ReadOnlyLeaseBased
	}
	maxBytes := uint64(math.MaxUint64)
	if batch.MaxBytes > 0 {
		maxBytes = uint64(batch.MaxBytes)
	}
	return &raft.Config{
		ID:                        id,
		ElectionTick:              clock.election,
		HeartbeatTick:             clock.heartbeat,
		Storage:                   log,
		Applied:                   applied,
		AsyncStorageWrites:        !c.SyncWrites,
		MaxSizePerMsg:             maxBytes,
		MaxInflightMsgs:           256,
		PreVote:                   c.PreVote,
		CheckQuorum:               c.CheckQuorum,
		ReadOnlyOption:            option,
		StepDownOnRemoval:         true,
		DisableProposalForwarding: true, // package replica forwards requests for all systems
		Logger:                    logger{to},
	}
}

// Departures returns the options in which a node differs from the library's zero Config. It omits those for which
// the library demands a value.
func (c Config) Departures(_ replica.Timing, batch replica.Batch) []results.Departure {
	conf := c.raftConfig(raft.None, tickTimeouts{}, nil, 0, batch, nil)
	all := results.Departures(*conf, raft.Config{Storage: conf.Storage, Logger: conf.Logger, MaxInflightMsgs: conf.MaxInflightMsgs})
	return append(all, results.Departure{Option: "Propose", Value: "batched", Default: "unbatched"})
}

// proposal returns one MsgProp with an entry for each call.
func proposal(from *uint64, calls []replica.Call) *pb.Message {
	var (
		buf  = replica.Batch{}.Buffer(calls, 0)
		ents = make([]pb.Entry, len(calls))
		m    = &pb.Message{Type: pb.MsgProp.Enum(), From: from, Entries: make([]*pb.Entry, len(calls))}
	)
	for i := range calls {
		from := len(buf)
		buf = calls[i].Command().AppendTo(buf)
		ents[i].Data = buf[from:len(buf):len(buf)]
		m.Entries[i] = &ents[i]
	}
	return m
}
