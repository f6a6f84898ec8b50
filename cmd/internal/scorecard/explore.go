package scorecard

import (
	"context"
	"maps"
	"slices"
	"time"

	"nines/analysis/scorecard"
	"nines/bench/run/assembly"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/thresholdreport"
)

// The size of the search for bugs. In virtual time it is a number of trials, so that the result does not depend on the
// machine. BenchmarkFind in bench/explore shows how many the planted bugs need.
const (
	exploredTrials = 400
	shardedTrials  = 100                   // for commit protocols on many nodes, whose trials cost more and whose planted bugs need fewer
	timePerTrial   = 40 * time.Millisecond // on two cores, for the estimate
	timeForServers = 5 * time.Minute
)

// An exploration is a search for bugs in one system.
type exploration struct {
	request explore.Request
	runner.Exploration
}

// addExploration adds the search for bugs. It looks for safety violations, and injects no lasting faults to check progress:
// most protocols with a leader stall under some of those, so a short search would exclude them by chance. The table of
// faults measures such stalls instead, with the same faults for all.
func (p *scorePlanner) addExploration() {
	c := explore.Command{
		Systems: []string{p.name}, Seed: p.cmd.Seed, SafetyOnly: true, First: true, Quiet: true,
		For: new(timeForServers.String()), Shrink: new("1m"),
		Set: withoutFields(p.sets, "faults", "probes", "repeat", "time", "load", "duration", "warmup", "workload"),
	}
	takes := timeForServers
	if p.InProcess {
		c.Set = withoutFields(c.Set, "disk")
	}
	if p.simulated() {
		c.Trials, c.For, c.Shrink = exploredTrials, new("30m"), new("10s") // that time only ends a search whose trials hang
		if x, err := assembly.Specify(assembly.List(p.Runs[0].Plan.Scenario)[0]); err == nil && p.Commit && len(x.Nodes) > 5 {
			c.Trials = shardedTrials
		}
		c.Set, takes = append(c.Set, "time=virtual"), time.Duration(c.Trials)*timePerTrial
	} else if p.InProcess {
		c.Set = append(c.Set, "time=real", simulatedDisk)
	}
	request, err := c.Request(p.cmd.Secrets, p.cmd.Outside)
	outline := ""
	if err == nil {
		outline, err = request.Describe()
	}
	if err != nil {
		p.cmd.omit(p.System+"/"+scorecard.ExploreStep, err)
		return
	}
	template := *request.Scenario
	template.Faults = nil // they only stand for those that the search chooses
	p.Runs = append(p.Runs, plannedStep{
		Name: scorecard.ExploreStep, Plan: runner.Plan{Scenario: &template},
		exploration: &exploration{request, runner.Exploration{Outline: scorecard.ExploreStep + " " + outline, Takes: takes}},
	})
}

// explore runs a search for bugs in dir, or continues the one that is there.
func (r *scoreRun) explore(ctx context.Context, s plannedStep, dir string) error {
	request := s.exploration.request
	if request.Out = dir; explore.IsDir(dir) {
		request = explore.Request{Resume: dir, Outside: request.Outside, Quiet: true}
	}
	request.Jobs, request.Checks = s.Jobs, new(thresholdreport.Checks)
	return explore.Run(ctx, r.terminal, request)
}

// allSteps returns the names of the steps that a row can have.
func allSteps() []string {
	return slices.AppendSeq([]string{scorecard.ExploreStep}, maps.Keys(new(scorecard.Steps).ByName()))
}
