package messaging

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
)

// retryInterval is how long a consumer or a watcher waits after an error.
const retryInterval = 100 * time.Millisecond

// A group runs clients beside the load, and adds their samples to its history.
type group struct {
	// Set by start.
	ctx      context.Context
	cancel   context.CancelFunc
	cluster  bench.Cluster
	base     time.Time
	sessions *atomic.Uint64
	running  sync.WaitGroup

	history bench.MergingRecorder
}

func (g *group) start(ctx context.Context, cluster bench.Cluster, base time.Time, sessions *atomic.Uint64, to bench.Recorder) {
	g.ctx, g.cancel = context.WithCancel(ctx)
	g.cluster, g.base, g.sessions = cluster, base, sessions
	g.history.Start(to, 0)
}

// Stop ends the clients, and returns the error of a client or of the recorder, if one has failed. It may
// be called again.
func (g *group) Stop() error {
	g.cancel()
	g.running.Wait()
	return g.history.Stop()
}

// perform sends one operation through a new session with a node, and records it.
func (g *group) perform(ctx context.Context, op *bench.Op, node int, class bench.Class) (r bench.Reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, markerTimeout)
	defer cancel()
	s := bench.Sample{Session: g.sessions.Add(1), Key: op.Key, Arg: op.Arg, Node: uint16(node), Kind: op.Kind, Class: class, Tries: 1}
	s.Sent = time.Since(g.base)
	session, err := g.cluster.Dial(ctx, g.cluster.Nodes()[node], s.Session)
	if err == nil {
		r, err = session.Do(ctx, op)
		s.Result = r.Value
		_ = session.Close() // the outcome is known
	}
	s.Due, s.Done, s.Outcome = s.Sent, time.Since(g.base), bench.OutcomeOf(err)
	g.history.Add(s)
	return r, err
}
