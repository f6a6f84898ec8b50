package assembly

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
	"nines/bench"
	"nines/bench/run/remote"
	"nines/bench/run/setup"
	"nines/bench/run/usage"
	"nines/bench/trial"
	"nines/results"
	"nines/results/measure/shard"
)

// Agent returns the function with which a load agent prepares its task. join connects to the trial's
// real server.
func Agent(join func(*Spec) (func(host.World) (bench.Cluster, error), error)) func(context.Context, []byte) (remote.Work, error) {
	return func(_ context.Context, text []byte) (remote.Work, error) {
		var t task
		if err := json.Unmarshal(text, &t); err != nil {
			return nil, fmt.Errorf("read the task: %w", err)
		}
		x, err := Specify(t.Trial)
		if err != nil {
			return nil, err
		}
		x.Settings, x.Secret = t.Settings, t.Secret
		start := x.Ready.Start
		if start == nil {
			if start, err = join(x); err != nil {
				return nil, err
			}
		}
		w := host.World{Nodes: x.Nodes, Seed: x.Seed + uint64(x.Agent), Keys: t.Keys, Vars: t.Vars, Site: addressSite(t.Places)}
		c, err := start(w)
		if err != nil {
			return nil, fmt.Errorf("find the cluster: %w", err)
		}
		return func(ctx context.Context, s remote.Session) ([]byte, error) {
			brake := new(footprint.Brake)
			_, writes := x.WriteVolume()
			if writes {
				brake = footprint.Arm(c)
			}
			ctx, cancel := brake.Until(ctx)
			defer cancel()
			d, err := x.work(ctx, c, s)
			leave := func() error { return footprint.Leave(c) }
			if writes && ctx.Err() != nil { // no final reads follow, from which the trial could learn the agent's keys
				leave = c.Close
			}
			if err = errors.Join(cmp.Or(brake.Err(), err), leave()); err != nil {
				return nil, err
			}
			return json.Marshal(d)
		}, nil
	}
}

// sessionsPerAgent is the size of each agent's range of session ids. A round number makes the agent visible in
// an id.
const sessionsPerAgent = 1_000_000_000

// work generates the agent's share of the load.
func (x *Spec) work(ctx context.Context, c bench.Cluster, s remote.Session) (agentReport, error) {
	setup.TellBase(c, s.Base)
	var meter usage.Meter
	late := max(0, time.Since(s.Base)+x.Scenario.Warmup)
	share := trial.Share{Cluster: c, Base: s.Base, Ends: s.Ends, Sessions: uint64(x.Agent) * sessionsPerAgent}
	stats, f, err := share.Run(ctx, trial.Config{
		Facts: x.Facts(), Load: x.Load(), Sources: x.Sources(func() *shard.Map { return nil }), Recorder: s.Samples, Txns: s.Txns,
		CPU: meter.CPU, Pacer: meter.Pacer, Usage: meter.Usage,
	})
	d := agentReport{Agent: results.Agent{Late: late, CPU: f.CPU, Usage: f.Usage}, Keys: x.Workload.Reach(), Kernel: bootID()}
	d.Errors = f.RequestErrors
	for _, s := range append(stats.Open, stats.Closed...) {
		d.Agent.Offered += s.Measured.Due
		d.Due += s.Warmup.Due + s.Measured.Due
	}
	return d, err
}

// addressSite is a site that has only the nodes' addresses.
type addressSite []place

// Places implements [host.Site].
func (all addressSite) Places() (out []host.Place) {
	for _, p := range all {
		out = append(out, host.Place{Name: p.Name, Client: p.Client, Peer: p.Peer})
	}
	return out
}

// Close implements [host.Site].
func (addressSite) Close() error { return nil }
