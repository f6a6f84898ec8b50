package watch

import (
	"context"
	"slices"
	"time"

	"nines/adapters/server"
	"nines/bench"
	"nines/cmd/internal/prober"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads/readback"
)

const (
	// readBackClients clients read the keys back at the end, with at least readBackTimeout for each read.
	readBackClients = 8
	readBackTimeout = 2 * time.Second
	// settleTime is how long the replicas of a system without a leader may take to converge.
	settleTime = 10 * time.Second
)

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
	c := v.cluster.(*server.Running) // only servers are written to
	senders, _ := shard.Schedule(f).Senders()
	r := readback.Reader{
		Facts: f, Cluster: c, Status: c, Dialer: readback.DialFunc(c.DialLeader), Servers: true, Retry: true,
		Base: w.Base, Recorder: files.Samples, Sessions: w.Sessions, Clients: readBackClients,
		Sources: func(n int) func(int) bench.Source { return v.on.load.Final(n, senders) },
		Timeout: readBackTimeout + 2*v.on.latency, Settle: settleTime,
	}
	// A watch that is stopped during an outage ends soon, unless waiting may yield the count of lost writes.
	if f.Once && slices.ContainsFunc(f.Statuses, func(s results.Final) bool { return s.Up }) {
		r.Converged = true
		r.Timeout = max(r.Timeout, settleTime)
	}
	r.Limit = 2 * r.Timeout
	if v.Rate > 0 && !f.Once && v.Load == 0 { // with more keys, the user would wait for much of the watch's length again
		step := time.Duration(float64(time.Second) / v.on.rate)
		r.Pace = v.contact.Pacer.Wait
		_ = r.Pace(context.Background()) // stands for the last probe
		r.Timeout += readBackClients * step
		r.Limit += 2 * time.Duration(readBackClients+senders*max(1, len(f.Shards))) * step
	}
	return r.Read(context.Background())
}
