package mongosharded

import (
	"context"
	"fmt"
	"time"

	"nines/adapters/host"
	"nines/bench"
)

// pollInterval is longer than usual, because eight servers may share few CPUs.
const pollInterval = 100 * time.Millisecond

// A timestamp is a position in the oplog.
type timestamp struct {
	Value struct {
		Seconds   uint32 `json:"t"`
		Increment uint32 `json:"i"`
	} `json:"$timestamp"`
}

type opTime struct {
	Timestamp timestamp `json:"ts"`
	Term      int64     `json:"t"` // -1 before the first election
}

// hello is the response to the command hello.
type hello struct {
	SetName   string `json:"setName"`
	Writable  bool   `json:"isWritablePrimary"`
	Secondary bool   `json:"secondary"`
	Primary   string `json:"primary"`
	LastWrite struct {
		OpTime opTime `json:"opTime"`
	} `json:"lastWrite"`
}

func (a admin) hello(ctx context.Context) (h hello, err error) {
	err = a.run(ctx, &h, `{"hello": 1}`)
	return h, err
}

// StatusTiming returns the interval and the timeout of status requests.
func (*Server) StatusTiming() (interval, timeout time.Duration) { return pollInterval, time.Second }

// Status implements [nines/adapters/server.Server]. The term is that of the member's last oplog entry, which a new
// primary writes before it accepts writes.
func (s *Server) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	m := s.member(at.Name)
	if m == nil {
		process := s.router
		if !s.formed.Load() { // mongos listens only once the config server's replica set exists
			process = s.config
		}
		_, err := process.hello(ctx)
		return bench.Status{Up: err == nil}, err
	}
	h, err := m.hello(ctx)
	if err != nil {
		m.primary.Store(false)
		return bench.Status{}, err
	}
	m.primary.Store(h.Writable)
	m.failpoint.retryOff(ctx, m.local)
	last := h.LastWrite.OpTime
	status := bench.Status{
		Up:      true,
		Term:    uint64(max(0, last.Term)),
		Applied: uint64(last.Timestamp.Value.Seconds)<<32 | uint64(last.Timestamp.Value.Increment),
	}
	for _, peer := range s.members {
		if peer.PeerAt(shardPort) == h.Primary && (peer != m || h.Writable) {
			status.Leader = peer.Name
		}
	}
	if h.Writable && s.world.Txns && s.formed.Load() {
		s.pollDoubts(ctx, m, status.Term)
	}
	if h.Writable || status.Leader == "" { // a shard without a primary stays in doubt
		status.InDoubt, status.Locks = s.doubts[m.shard].count()
	}
	return status, nil
}

// Ready returns nil if every member is a primary or a secondary.
func (s *Server) Ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, m := range s.members {
		h, err := m.hello(ctx)
		if err != nil {
			return fmt.Errorf("node %s: %w", m.Name, err)
		}
		if !h.Writable && !h.Secondary {
			return fmt.Errorf("node %s is neither a primary nor a secondary", m.Name)
		}
	}
	return nil
}

// ReadyInterval returns the pause between two calls of Ready.
func (*Server) ReadyInterval() time.Duration { return 2 * pollInterval }
