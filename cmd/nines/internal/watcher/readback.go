package watcher

import (
	"context"
	"fmt"
	"time"

	"nines/bench"
	"nines/cmd/nines/internal/prober"
	"nines/internal/load/readback"
	"nines/internal/shard"
	"nines/results"
)

const (
	// readBackClients clients read the keys back at the end, with readBackTimeout for each read.
	readBackClients = 8
	readBackTimeout = 2 * time.Second
	// settleTime is how long the replicas of a system without a leader may take to converge.
	settleTime = 10 * time.Second
)

// A serverCluster is the cluster of a watch that writes.
type serverCluster interface {
	bench.Cluster
	bench.Inspector
	DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error)
}

// leaderSessions opens sessions whose reads no replica serves in place of the leader.
type leaderSessions struct{ serverCluster }

// Dial implements [bench.Cluster].
func (c leaderSessions) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return c.DialLeader(ctx, node, session)
}

// readBack reads the keys that the watch wrote, or drains its queue, so that the analysis can find losses.
func (v *session) readBack(w *prober.Prober, files *results.Trial, f *results.Facts) error {
	if v.on.load == nil {
		return nil
	}
	if c := v.on.consumers; c != nil {
		m, err := c.Drain(context.Background(), v.on.load.MessageProbe(0, bench.Read), 0)
		f.Messages = &m
		return err
	}
	servers := v.cluster.(serverCluster)
	var cluster bench.Cluster = leaderSessions{servers}
	senders, _ := shard.Schedule(f).Senders()
	r := readback.Reader{
		Facts: f, Status: servers, Sessions: w.Sessions, Clients: readBackClients,
		Sources: func(n int) func(int) bench.Source { return v.on.load.Final(n, senders) },
		Timeout: readBackTimeout, Limit: 2 * readBackTimeout, Settle: settleTime,
	}
	if f.Once { // each write created a key, so a long watch needs more time
		r.Limit += time.Duration(f.Duration.Seconds() * v.on.rate * float64(time.Millisecond))
	}
	if v.Rate > 0 && !f.Once && v.Load == 0 { // with more keys, the user would wait for much of the watch's length again
		step := time.Duration(float64(time.Second) / v.on.rate)
		_ = v.contact.Pacer.Wait(context.Background()) // stands for the last probe
		cluster = pacedCluster{cluster, v.contact.Pacer}
		r.Timeout += readBackClients * step
		r.Limit += 2 * time.Duration(readBackClients+senders*max(1, len(f.Shards))) * step
	}
	r.Dialer = cluster
	return r.Read(context.Background(), func(nodes []int) error {
		ctx, cancel := context.WithTimeout(context.Background(), r.Limit)
		defer cancel()
		_, err := bench.Run(ctx, bench.Config{
			Cluster: cluster, Base: w.Base, Abandon: r.Timeout, Recorder: files.Samples, Sessions: w.Sessions,
			Closed: []bench.Closed{{
				Class: bench.Final, Sessions: readBackClients, Until: bench.Never, Source: r.Sources(readBackClients),
				Picker: func(i int) bench.Picker { return bench.Pinned(nodes[i%len(nodes)]) },
			}},
		})
		if ctx.Err() != nil { // the service may be down
			f.Notes["read back"] = fmt.Sprintf("not every key was read within %v", r.Limit)
			return nil
		}
		return err
	})
}
