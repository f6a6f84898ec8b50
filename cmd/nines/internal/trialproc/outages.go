package trialproc

import (
	"cmp"
	"context"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/cmd/nines/internal/prober"
	"nines/internal/shard"
	"nines/results"
)

// reportOutages returns the hook that makes a trial on an existing cluster print its outages and degraded
// periods as they happen, as nines watch does.
func reportOutages(ctx context.Context, f *results.Facts, readOnly bool, print func(line string)) func(bench.Cluster, time.Time) trial.ProbeObserver {
	return func(c bench.Cluster, base time.Time) trial.ProbeObserver {
		printAt := func(at time.Duration, text string) { print(prober.Line(base.Add(at), text)) }
		var layout results.Facts
		shard.Record(&layout, shard.MapOf(c))
		return prober.Observe(ctx, prober.Config{
			Shards: layout.Shards, Routed: layout.Routed,
			Cluster: c, Base: base, Rate: float64(len(c.Nodes())) / f.Probe.Seconds(), Writes: !readOnly, SharesConnections: !f.Probing,
			Timeout: cmp.Or(f.Abandon, bench.DefaultAbandon), Deadline: f.Deadline, MinOutage: prober.DefaultMinOutage,
			OnBegin:      func(o prober.Outage) { printAt(o.From, o.Beginning()) },
			OnOutage:     func(o prober.Outage) { printAt(o.From, o.String()) },
			OnNotice:     func(n prober.Notice) { printAt(n.From, n.String()) },
			OnSuspension: func(a results.Away) { printAt(a.From, a.Why) },
		})
	}
}
