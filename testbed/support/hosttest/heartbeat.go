//go:build linux

package hosttest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
)

// A heartbeat is a periodic message from one node to another.
type heartbeat struct {
	from, to  string
	sent, got time.Duration // send and receive times, on a clock that all nodes share
}

const heartbeatInterval = 20 * time.Millisecond

// A heartbeatCluster is a cluster whose nodes exchange heartbeats.
type heartbeatCluster interface {
	bench.Cluster
	chaos.Linker
	since(sent time.Duration) []heartbeat
	now() time.Duration
}

// A receiveLog records the heartbeats that all nodes have received.
type receiveLog struct {
	mu    sync.Mutex
	beats []heartbeat
}

func (j *receiveLog) add(b heartbeat) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.beats = append(j.beats, b)
}

// since returns the heartbeats that were sent after a time, most recently received first.
func (j *receiveLog) since(sent time.Duration) (list []heartbeat) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, b := range slices.Backward(j.beats) {
		if b.got < sent-time.Second { // the output of different nodes may arrive slightly out of order
			break
		}
		if b.sent > sent {
			list = append(list, b)
		}
	}
	return list
}

// inprocCluster is a heartbeatCluster whose nodes run in this process.
type inprocCluster struct {
	*inproc.Cluster
	*receiveLog
	began time.Time
}

func (h *inprocCluster) now() time.Duration { return time.Since(h.began) }

func startInproc(t *testing.T, nodes []string) heartbeatCluster {
	t.Helper()
	h := &inprocCluster{receiveLog: new(receiveLog), began: time.Now()}
	w := host.World{Nodes: nodes, Timing: replica.Timing{Heartbeat: time.Second, Election: time.Minute}} // the timing is unused
	c, err := inproc.Start(w, func(env replica.Env) (replica.Replica, error) {
		ctx, cancel := context.WithCancel(context.Background())
		r := &heartbeatReplica{stop: cancel}
		env.Link.Handle(func(from string, sent any) { h.add(heartbeat{from, env.ID, sent.(time.Duration), h.now()}) })
		r.Go(func() {
			tick := time.NewTicker(heartbeatInterval)
			defer tick.Stop()
			for ctx.Err() == nil {
				for _, to := range env.Members {
					if to != env.ID {
						env.Link.Send(to, h.now(), 100)
					}
				}
				select {
				case <-tick.C:
				case <-ctx.Done():
				}
			}
		})
		return r, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	h.Cluster = c
	return h
}

// heartbeatReplica is a node of an inprocCluster.
type heartbeatReplica struct {
	sync.WaitGroup
	stop func()
}

func (*heartbeatReplica) Submit(replica.Call) error {
	return errors.New("this node only sends heartbeats")
}
func (*heartbeatReplica) Status() bench.Status { return bench.Status{Up: true} }
func (b *heartbeatReplica) Close() error {
	b.stop()
	b.Wait()
	return nil
}
