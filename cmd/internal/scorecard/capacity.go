package scorecard

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"nines/analysis/scorecard"
	"nines/cmd/internal/console"
)

// The step capacity runs at most three times. Each round has four times the clients of the one before.
const (
	capacityRounds = 3
	firstClients   = 2048
)

// capacityStep returns a round of the step capacity, counted from 0.
func (p *scorePlanner) capacityStep(round int) faultlessStep {
	clients := firstClients << (2 * round)
	longer := time.Duration(1 << round) // the requests of more clients take longer
	step := p.modeledStep(scorecard.CapacityStep, clients, "load.arrivals=closed", "load.rate=", fmt.Sprint("load.sessions=", clients),
		fmt.Sprint("duration=", longer*500*time.Millisecond))
	step.defaults = append(step.defaults, fmt.Sprint("warmup=", longer*300*time.Millisecond))
	return step
}

// modeledStep returns a step with modeled CPU time on several sizes of clusters.
func (p *scorePlanner) modeledStep(name string, clients int, defining ...string) faultlessStep {
	keys := 10 * clients // so that requests rarely conflict
	step := faultlessStep{name: name, applies: !p.cmd.Quick && p.simulated(), defaults: []string{modeledCPU, "warmup=300ms"}}
	sizes := "matrix={nodes: [3, 5, 9]}"
	if p.Commit {
		sizes = "matrix={nodes: [3, 6, 9]}" // whole shards of three replicas
		step.defaults = append(step.defaults, fmt.Sprint("workload.accounts=", keys))
	} else {
		step.defaults = append(step.defaults, everyNode, fmt.Sprint("workload.keys=", keys), "workload.preload=off")
	}
	step.defining = slices.Concat([]string{sizes}, defining)
	return step
}

// addClients runs the step capacity again with more clients, until they saturate a node. Otherwise its result would be
// only the number of clients divided by the latency.
func (r *scoreRun) addClients(ctx context.Context, p systemPlan, output console.Mode) {
	dir := filepath.Join(r.dir, p.System, scorecard.CapacityStep)
	for round := 1; round < capacityRounds && !r.stopped(ctx); round++ {
		_, capacity, err := openStep(ctx, dir)
		if !r.completed(p.System, err) {
			return
		}
		_, nodeLoad, err := openStep(ctx, filepath.Join(r.dir, p.System, scorecard.NodeLoadStep))
		if !r.completed(p.System, err) || !scorecard.NeedsMoreClients(capacity, nodeLoad) {
			return
		}
		plan, err := p.capacity(round)
		if err == nil {
			err = setAside(ctx, dir)
		}
		// One trial at a time, because the memory was divided for fewer clients.
		if !r.completed(p.System, err) || !r.step(ctx, p, plannedStep{Name: scorecard.CapacityStep, Plan: plan, Jobs: 1}, output) {
			return
		}
	}
}
