package scorecard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis/scorecard"
	"nines/cmd/internal/console"
	"nines/cmd/internal/resultdir"
	"nines/results"
)

// The step capacity begins with so many clients, and is repeated at most so often.
const (
	firstClients  = 2048
	furtherRounds = 2
)

// nextRoundStep is the directory of a further round, until it replaces the step capacity.
const nextRoundStep = scorecard.CapacityStep + "-next"

// capacityStep returns the step capacity with that many clients.
func (p *scorePlanner) capacityStep(clients int) faultlessStep {
	return p.modeledStep(scorecard.CapacityStep, clients, "load.arrivals=closed", "load.rate=", fmt.Sprint("load.sessions=", clients), "duration=500ms")
}

// furtherCapacityStep returns the step capacity with a load for each size. The clients are by the number of nodes.
func (p *scorePlanner) furtherCapacityStep(clients map[int]int, rounds []scorecard.Round) faultlessStep {
	var cells []string
	for _, r := range rounds {
		cells = append(cells, fmt.Sprintf("{nodes: %d, load.sessions: %d, warmup: %v, duration: %v}", r.Nodes, clients[r.Nodes], r.Warmup, r.Duration))
	}
	step := p.capacityStep(slices.Max(slices.Collect(maps.Values(clients))))
	step.defining = append(step.defining, "matrix={together: ["+strings.Join(cells, ", ")+"]}")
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

// repeatCapacity replaces the step capacity by further rounds, as long as [scorecard.NextRounds] asks for them. An earlier
// round stays in its place until the next has ended.
func (r *scoreRun) repeatCapacity(ctx context.Context, p systemPlan, output console.Mode) error {
	dirOf := func(step string) string { return filepath.Join(r.dir, p.System, step) }
	_, nodeLoad, err1 := openStep(ctx, dirOf(scorecard.NodeLoadStep))
	_, earlier, err2 := openStep(ctx, dirOf(scorecard.CapacityStep))
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	clients := map[int]int{}
	for range furtherRounds {
		rounds := scorecard.NextRounds(earlier, nodeLoad)
		if rounds == nil {
			break
		}
		for _, next := range rounds {
			clients[next.Nodes] = cmp.Or(clients[next.Nodes], firstClients) * next.Growth
		}
		plan, err := p.capacity(clients, rounds)
		if err := errors.Join(err, os.RemoveAll(dirOf(nextRoundStep))); err != nil {
			return err
		}
		// One trial at a time, because the memory was divided for fewer clients.
		if !r.step(ctx, p, plannedStep{Name: nextRoundStep, Plan: plan, Jobs: 1}, output) {
			break
		}
		_, later, err := openStep(ctx, dirOf(nextRoundStep))
		if err != nil {
			return err
		}
		if scorecard.Collapsed(earlier, later, rounds) {
			return setAside(ctx, dirOf(nextRoundStep))
		}
		if err := setAside(ctx, dirOf(scorecard.CapacityStep)); err != nil {
			return err
		}
		if err := os.Rename(dirOf(nextRoundStep), dirOf(scorecard.CapacityStep)); err != nil {
			return err
		}
		earlier = later
	}
	return nil
}

// restartRounds sets a step capacity aside if it was interrupted in a further round, because its own result is not final.
func restartRounds(ctx context.Context, stepDir string) error {
	next := filepath.Join(filepath.Dir(stepDir), nextRoundStep)
	if filepath.Base(stepDir) != scorecard.CapacityStep || !resultdir.IsFile(filepath.Join(next, results.ManifestFile)) {
		return nil
	}
	return errors.Join(setAside(ctx, stepDir), setAside(ctx, next))
}
