package trial

import (
	"fmt"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// load configures the main load and the probes. The nodes' probes are staggered evenly over the probe
// interval.
func (t *trial) load() (bench.Config, error) {
	f := &t.result.Facts
	cfg := t.emptyLoad()
	if !f.Probing && t.crew == nil {
		if err := t.mainLoad(&cfg); err != nil {
			return bench.Config{}, err
		}
		if t.observer != nil {
			cfg.OnSuccess = t.observer.Served
		}
	}
	nodes, period := shard.Schedule(f).Senders()
	if f.Probe == 0 {
		nodes = 0
	}
	rate := float64(time.Second) / float64(period)
	for i := range nodes {
		phase := period * time.Duration(i) / time.Duration(nodes)
		probes := bench.Open{
			Class: f.ProbeClass(), Arrivals: bench.Constant(rate, phase-f.Warmup, f.Duration),
			Source: t.Sources.Probe(i), Picker: bench.Pinned(i), Dialer: t.ownDialer(), MaxInFlight: bench.MaxInFlight(rate, f.Abandon),
		}
		if t.observer != nil {
			probes.Dialer = t.observer.Dialer(i)
		}
		cfg.Open = append(cfg.Open, probes)
	}
	if t.steering != nil {
		t.steering.apply(&cfg, nodes)
		if x := t.steering.extra; x != nil {
			extra := x.stream(f.Duration)
			extra.Source = steeredSource{t.steering, extra.Source, -1}
			extra.Picker = addressedPicker{t.steering, extra.Picker}
			cfg.Open = append(cfg.Open, extra)
		}
	}
	return cfg, nil
}

// emptyLoad configures a load that has no streams yet.
func (t *trial) emptyLoad() bench.Config {
	cfg := bench.Config{
		Cluster: t.loadTarget, Base: t.base, Abandon: t.result.Facts.Abandon,
		Recorder: t.Recorder, Txns: t.Txns, Sessions: &t.sessions,
	}
	if t.Pacer != nil {
		cfg.Pacer = t.Pacer(t.base)
	}
	return cfg
}

// mainLoad adds the scenario's workload.
func (t *trial) mainLoad(cfg *bench.Config) error {
	f := &t.result.Facts
	b, err := t.Load.Balance(t.loadTarget, func() uint64 { return t.sessions.Add(1) })
	if err != nil {
		return fmt.Errorf("balance: %w", err)
	}
	if t.Load.Arrivals != nil {
		unqueued := t.Load.Unqueued && !results.KindOf(f).OnExistingCluster()
		cfg.Open = append(cfg.Open, bench.Open{
			Class: bench.Main, Arrivals: t.Load.Arrivals(-f.Warmup, f.Duration),
			Source: t.Sources.Main(0), Picker: b.Picker(0), Dialer: b.Dialer(), MaxInFlight: t.Load.MaxInFlight,
			Backpressure: !f.Virtual && !unqueued,
		})
		return nil
	}
	cfg.Closed = append(cfg.Closed, bench.Closed{
		Class: bench.Main, Sessions: t.Load.Sessions, Until: f.Duration,
		Source: t.Sources.Main, Picker: b.Picker, Dialer: b.Dialer(),
	})
	return nil
}
