package scorecard

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"nines/analysis/scorecard"
	"nines/cmd/internal/console"
)

// The step capacity begins with so many clients, and is repeated at most so often.
const (
	firstClients  = 2048
	furtherRounds = 2
)

// capacityStep returns the step capacity with that many clients.
func (p *scorePlanner) capacityStep(clients int, duration time.Duration) faultlessStep {
	return p.modeledStep(scorecard.CapacityStep, clients,
		"load.arrivals=closed", "load.rate=", fmt.Sprint("load.sessions=", clients), fmt.Sprint("duration=", duration))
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

// repeatCapacity replaces the step capacity by further rounds, as long as [scorecard.NextRound] asks for them. An earlier
// round stays in its place until the next has ended.
func (r *scoreRun) repeatCapacity(ctx context.Context, p systemPlan, output console.Mode) error {
	dirOf := func(step string) string { return filepath.Join(r.dir, p.System, step) }
	_, nodeLoad, err1 := openStep(ctx, dirOf(scorecard.NodeLoadStep))
	_, earlier, err2 := openStep(ctx, dirOf(scorecard.CapacityStep))
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	const nextStep = scorecard.CapacityStep + "-next"
	clients := firstClients
	for range furtherRounds {
		next, isUseful := scorecard.NextRound(earlier, nodeLoad)
		if !isUseful {
			break
		}
		clients *= next.Growth
		plan, err := p.capacity(clients, next)
		if err := errors.Join(err, os.RemoveAll(dirOf(nextStep))); err != nil {
			return err
		}
		// One trial at a time, because the memory was divided for fewer clients.
		if !r.step(ctx, p, plannedStep{Name: nextStep, Plan: plan, Jobs: 1}, output) {
			break
		}
		_, later, err := openStep(ctx, dirOf(nextStep))
		if err != nil {
			return err
		}
		if next.Growth > 1 && scorecard.Collapsed(earlier, later) {
			return setAside(ctx, dirOf(nextStep))
		}
		if err := setAside(ctx, dirOf(scorecard.CapacityStep)); err != nil {
			return err
		}
		if err := os.Rename(dirOf(nextStep), dirOf(scorecard.CapacityStep)); err != nil {
			return err
		}
		earlier = later
	}
	return nil
}
