package scorecard

import (
	"slices"

	"nines/analysis/scorecard"
	"nines/bench/scenario"
	"nines/cmd/internal/run"
	"nines/cmd/internal/runner"
)

// These --set arguments define steps. No constant rate is a round number, so that the requests meet the timers of a
// system in every phase.
const (
	idleRate      = "load.rate=0.0973" // one request, because a trial needs some load
	idleWarmup    = "warmup=15s"       // it has a request too, which sends what a protocol has deferred since the preload
	lowRate       = "load.rate=97.3"   // as in the scenario scorecard-cost
	contendedRate = "load.rate=300.3"
	everyNode     = "load.policy=round-robin"
	onlyReads     = "workload.reads=1"
	hotKey        = "workload={name: ycsb-a, reads: 0, keys: 1, distribution: uniform}"
	someConflicts = "workload={name: ycsb-a, reads: 0, keys: 1000, distribution: uniform, conflicts: 10%}"
	hotCounter    = "workload={name: counter, reads: 0, keys: 1}" // each increment is a transaction
	fewAccounts   = "workload={name: bank, reads: 0, accounts: 10, initial: 1000000}"
	modeledCPU    = "cpu.model=go-tcp"
)

// inRegions returns the --set arguments for a step that has clients in three regions.
func inRegions(sets ...string) []string {
	return append([]string{everyNode, "links=3-region", "load.deadline=1s"}, sets...)
}

// A faultlessStep is a variation of the scenario scorecard-cost.
type faultlessStep struct {
	name     string
	applies  bool
	defaults []string // the user's --set arguments override these
	defining []string // and these override the user's
}

// faultlessSteps lists the steps in which all systems get the same load.
func (p *scorePlanner) faultlessSteps() []faultlessStep {
	full, simulated := !p.cmd.Quick, p.simulated()
	affordable := full || simulated  // real time would need an idle machine
	settled := []string{"warmup=3s"} // the counts must not include the messages that follow the start and the preload
	contended := inRegions(hotKey)
	if p.Commit {
		contended = inRegions(hotCounter, contendedRate)
	}
	return []faultlessStep{
		{name: scorecard.IdleStep, applies: affordable && p.InProcess, defining: []string{idleRate, idleWarmup}},
		{name: scorecard.CostStep, applies: affordable, defaults: settled},
		{name: scorecard.ReadStep, applies: affordable, defaults: settled, defining: []string{onlyReads}},
		{name: scorecard.RegionStep, applies: affordable, defining: inRegions()},
		{name: scorecard.RegionReadStep, applies: full, defining: inRegions(onlyReads)},
		// The p99 needs more requests than a median.
		{name: scorecard.ConflictStep, applies: simulated && !p.Commit, defining: inRegions(someConflicts, "duration=30s")},
		{name: scorecard.HotKeyStep, applies: simulated, defining: contended},
		{name: scorecard.FewAccountsStep, applies: simulated && p.Commit, defining: inRegions(fewAccounts, contendedRate)},
		{name: scorecard.ProposerStep, applies: full && p.InProcess && !p.Commit,
			defining: []string{everyNode, "load.arrivals=poisson", "load.rate=500"}},
		p.modeledStep(scorecard.NodeLoadStep, firstClients, "duration=1s", "load.arrivals=poisson", "load.rate=5000"),
		p.capacityStep(firstClients),
	}
}

func (p *scorePlanner) addFaultless() {
	own := withoutFields(p.faultlessSets(), "duration")
	if p.InProcess && p.setsRealFiles(own) { // virtual time has none
		own = withoutFields(own, "disk")
	}
	if !p.InProcess || p.realTime {
		own = append(own, "time=real")
	}
	command := func(step faultlessStep) *run.Command {
		return p.run("scorecard-cost", slices.Concat(p.recipe.speedSets, step.defaults, own, step.defining))
	}
	for _, step := range p.faultlessSteps() {
		if step.applies {
			p.addOptional(step.name, command(step))
		}
	}
	p.capacity = func(clients map[int]int, rounds []scorecard.Round) (runner.Plan, error) {
		return command(p.furtherCapacityStep(clients, rounds)).Plan()
	}
}

func (p *scorePlanner) setsRealFiles(sets []string) bool {
	s, err := p.run("saturate", slices.Concat(p.recipe.speedSets, sets)).Effective()
	return err == nil && s.Disk.Kind == scenario.Files // the steps report an error themselves
}
