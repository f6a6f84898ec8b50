package dragonboat

import (
	"fmt"
	"sync"
	"time"

	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/vfs"

	"nines/adapters/replica"
)

// shardID identifies the only Raft group.
const shardID = 1

// settings are what a scenario may set.
type settings struct {
	PreVote     bool
	CheckQuorum bool
}

func defaultSettings() settings { return settings{PreVote: true, CheckQuorum: true} }

// tick returns the period of the library's clock, which is a whole number of milliseconds. Election timeouts are drawn
// in ticks, so long ticks would cause split votes.
func tick(t replica.Timing) time.Duration {
	const ticksPerHeartbeat = 10
	return max(t.Heartbeat/ticksPerHeartbeat, time.Millisecond).Truncate(time.Millisecond)
}

func inTicks(d time.Duration, t replica.Timing) uint64 { return uint64(d.Round(tick(t)) / tick(t)) }

// checkTiming refuses the timeouts that the library would panic on.
func checkTiming(t replica.Timing) error {
	switch {
	case t.Heartbeat < time.Millisecond:
		return fmt.Errorf("timing.heartbeat is %v: dragonboat needs at least 1ms", t.Heartbeat)
	case inTicks(t.Election, t) <= 2*inTicks(t.Heartbeat, t):
		return fmt.Errorf("timing.election is %v: dragonboat needs more than two heartbeat intervals of %v", t.Election, t.Heartbeat)
	}
	return nil
}

func (s settings) replicaConfig(id uint64, t replica.Timing, b replica.Batch) config.Config {
	return config.Config{
		ShardID:            shardID,
		ReplicaID:          id,
		PreVote:            s.PreVote,
		CheckQuorum:        s.CheckQuorum,
		HeartbeatRTT:       inTicks(t.Heartbeat, t),
		ElectionRTT:        inTicks(t.Election, t),
		SnapshotEntries:    b.SnapshotEvery,
		CompactionOverhead: b.Trailing,
	}
}

func hostConfig(address string, t replica.Timing, files vfs.FS) config.NodeHostConfig {
	return config.NodeHostConfig{
		NodeHostDir:    "/dragonboat",
		RaftAddress:    address,
		RTTMillisecond: uint64(tick(t).Milliseconds()),
		Expert:         config.ExpertConfig{FS: files},
	}
}

// engineConfig omits the workers that a single Raft group never uses. Their tickers would slow virtual time down.
func engineConfig() config.EngineConfig {
	return config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 1, CloseShards: 1}
}

// silenceLoggers leaves only the messages of panics. The library's loggers are global, so they cannot write to the log
// of one node. Their levels have no lock, so they are set before the first node starts and never again.
var silenceLoggers = sync.OnceFunc(func() {
	for _, name := range []string{"config", "dragonboat", "logdb", "pebblekv", "raft", "raftpb", "registry", "rsm", "server", "settings", "transport"} {
		logger.GetLogger(name).SetLevel(logger.CRITICAL)
	}
})
