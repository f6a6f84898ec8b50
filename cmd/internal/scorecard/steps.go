package scorecard

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/scorecard"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/run"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/saturate"
)

// A scoreRecipe is the scenarios of one class of systems, and the --set arguments that adapt them.
type scoreRecipe struct {
	faults, moreFaults string   // the second may be ""
	faultSets          []string // for both
	quickSets          []string // for both, with --quick
	speedSets          []string // for the steps without faults
}

// simulatedDisk is for real time. Real fsyncs under load stall a virtual machine, and with it the load generator.
const simulatedDisk = "disk={kind: memory, sync: 1ms}"

func recipeOf(class scorecard.Class) scoreRecipe {
	const (
		writes = "workload={name: ycsb-a, reads: 0, keys: 1000, distribution: uniform}"
		// With this many accounts, transactions rarely conflict even at the maximum throughput.
		transfers    = "workload={name: transfer-skewed, reads: 0, accounts: 20000, initial: 1000000, distribution: uniform}"
		fewTransfers = "workload={name: bank, reads: 0, accounts: 200, initial: 1000000}"
		noRelay      = "links=none"
		shortWarmup  = "warmup=500ms"
		// Six are the fewest that give a 95% confidence interval.
		fewInjections = "faults[0].episodes=6"
		// Real systems run over TCP, on which packet loss costs far more than the loss of single messages.
		overTCP = "transport=tcp"
	)
	switch {
	case class.InProcess && class.Commit:
		return scoreRecipe{
			faults: "scorecard-commit",
			// A scorecard shows none of the metrics that need the scenario's long pauses.
			faultSets: []string{"faults[0].at=5s", "faults[0].rest=2s", overTCP},
			quickSets: []string{fewInjections},
			speedSets: []string{transfers, simulatedDisk, shortWarmup, "load.policy=owner"},
		}
	case class.InProcess:
		return scoreRecipe{
			faults:     "scorecard-faults",
			moreFaults: "scorecard-partial",
			faultSets:  []string{overTCP},
			quickSets:  []string{fewInjections},
			// No request is forwarded, and the proposers of leaderless Paxos do not compete.
			speedSets: []string{writes, simulatedDisk, shortWarmup, "load.policy=leader"},
		}
	}
	servers := scoreRecipe{
		faults:     "scorecard-servers",
		moreFaults: "scorecard-degraded",
		quickSets:  []string{"repeat=1", "faults[0].episodes=1"},
		speedSets:  []string{writes, noRelay},
	}
	if class.Commit {
		servers.faultSets = []string{fewTransfers}
		servers.speedSets = []string{transfers, noRelay}
	}
	return servers
}

// A scorePlanner collects the steps of one system, as the commands that a user could type.
type scorePlanner struct {
	systemPlan
	cmd      *Command
	recipe   scoreRecipe
	name     string   // as --systems has it
	sets     []string // the user's
	realTime bool     // the system cannot run in virtual time
}

// plan returns the steps of one of count systems.
func (c *Command) plan(name string, system scenario.System, sets []string, count int) (systemPlan, error) {
	p := scorePlanner{cmd: c, name: name, sets: append(c.libraryDefaults(system), sets...)}
	p.System = system.Label
	for _, e := range assembly.Catalog(c.Outside...).Systems {
		if e.Name == system.Name {
			p.Commit = e.Partitioned
			p.OwnFiles = e.Declaration != nil && e.Declaration.OwnFiles
		}
	}
	p.InProcess = system.Definition == "" && assembly.HostOf("inproc", system.Name).Virtual
	p.recipe = recipeOf(p.Class)
	if !slices.Contains(sets, "time=virtual") {
		empty := p
		p.inRealTime = func() (systemPlan, error) {
			fallback := empty
			fallback.realTime = true
			return fallback.addSteps(count)
		}
	}
	return p.addSteps(count)
}

func (p *scorePlanner) addSteps(count int) (systemPlan, error) {
	if err := p.addFaults(); err != nil {
		return p.systemPlan, err
	}
	if !p.cmd.Quick {
		if err := p.addSpeed(count); err != nil {
			return p.systemPlan, err
		}
	}
	p.addFaultless()
	if !p.cmd.Quick {
		p.addExploration()
	}
	return p.systemPlan, nil
}

// simulated reports whether the step faults runs in virtual time, in which further steps take little time.
func (p *scorePlanner) simulated() bool { return p.Runs[0].Plan.Scenario.Time == scenario.Virtual }

// libraryDefaults returns the --set arguments for the defaults that a system declares for its library.
func (c *Command) libraryDefaults(system scenario.System) (sets []string) {
	for _, declared := range c.Outside.WithProtocols() {
		if declared.Name != system.Name {
			continue
		}
		for _, setting := range declared.LibraryDefaults {
			sets = append(sets, "systems[0]."+setting)
		}
	}
	return sets
}

func (p *scorePlanner) run(scenarioName string, sets []string) *run.Command {
	return &run.Command{Scenario: scenarioName, Systems: []string{p.name}, Seed: p.cmd.Seed, Set: sets, Secrets: p.cmd.Secrets, Outside: p.cmd.Outside}
}

func (p *scorePlanner) add(step string, run *run.Command) error {
	plan, err := run.Plan()
	if err == nil {
		p.Runs = append(p.Runs, plannedStep{Name: step, Plan: plan, Jobs: run.Jobs})
	}
	return err
}

// addOptional adds a step that only some systems and clusters can run. Its cells are n/a for the others.
func (p *scorePlanner) addOptional(step string, run *run.Command) {
	if err := p.add(step, run); err != nil {
		p.cmd.omit(p.System+"/"+step, err)
	}
}

// faultRun returns the command of the step faults.
func (p *scorePlanner) faultRun() (*run.Command, error) {
	sets := p.recipe.faultSets
	if p.cmd.Quick {
		sets = slices.Concat(sets, p.recipe.quickSets)
	}
	own := withoutFields(p.sets, "duration", "warmup", "workload")
	if !p.InProcess {
		run := p.run(p.recipe.faults, slices.Concat(sets, own))
		run.Jobs = runner.AutoJobs
		return run, nil
	}
	own = withoutFields(own, "disk") // virtual time has no real files
	if p.realTime {
		own = append(own, "time=real", simulatedDisk)
	}
	length := 10 * time.Second // as in the scenarios
	if slices.ContainsFunc(own, func(set string) bool { return setsField(set, "faults[0].hold") }) {
		length = 30 * time.Second // it is then only a limit, which must exceed the hold
		sets = slices.Concat(sets, []string{"faults[0].for=" + length.String()})
	}
	run := p.run(p.recipe.faults, slices.Concat(sets, own))
	s, err := run.Effective()
	if err == nil && s.Timing.Election > time.Second { // a fault must outlast the slowest failover
		length = max(length, 10*s.Timing.Election)
		longer := []string{"faults[0].for=" + length.String(), "faults[0].recover=" + (20 * s.Timing.Election).String()}
		run.Set = slices.Concat(sets, longer, own)
	}
	if p.realTime {
		run.Jobs = runner.AutoJobsUnderFaults
	}
	return run, err
}

func (p *scorePlanner) addFaults() error {
	run, err := p.faultRun()
	if err != nil {
		return err
	}
	if err := followElectionTimeout(run); err != nil {
		return err
	}
	if err := p.add(scorecard.FaultStep, run); err != nil {
		return err
	}
	if p.recipe.moreFaults != "" {
		more := p.run(p.recipe.moreFaults, run.Set)
		more.Jobs = run.Jobs
		p.addOptional(scorecard.MoreFaultsStep, more)
	}
	if p.simulated() && !p.Commit && !slices.ContainsFunc(p.sets, choosesFaults) {
		p.addFaultsUnderLoad(run)
	}
	return nil
}

// choosesFaults reports whether a --set argument replaces the faults, as opposed to changing their schedule.
func choosesFaults(set string) bool {
	changesSchedule := strings.HasPrefix(set, "faults[0].") && !setsField(set, "faults[0].fault")
	return setsField(set, "faults") && !changesSchedule
}

// addFaultsUnderLoad adds the faults whose effect depends on the load. They keep the schedule of the step faults.
func (p *scorePlanner) addFaultsUnderLoad(faults *run.Command) {
	add := func(step, kinds string, defaults, defining []string) {
		sets := slices.Concat(defaults, faults.Set, defining, []string{`matrix={"faults[0].fault": [` + kinds + "]}"})
		p.addOptional(step, p.run(p.recipe.faults, sets))
	}
	// This load needs about twice the quota.
	add(scorecard.ThrottleStep, `"throttle(leader, 0.005)"`, []string{modeledCPU}, []string{"load.rate=300"})
	add(scorecard.HotKeyFaultsStep, scorecard.Crash+", "+scorecard.FollowerCrash, nil,
		inRegions(hotKey, "load.arrivals=constant", lowRate))
}

// faultlessSets returns the user's --set arguments that apply to the steps without faults.
func (p *scorePlanner) faultlessSets() []string {
	return withoutFields(p.sets, "faults", "probes", "repeat", "time", "load.rate")
}

// How long the search of an in-process system may take by default, in trials.
const (
	trialsPerSearch     = 32
	trialsOfAllSearches = 270 // about eight rounds of the default systems
)

func (p *scorePlanner) addSpeed(count int) (err error) {
	c := p.cmd
	own := p.faultlessSets()
	sets := slices.Concat(p.recipe.speedSets, []string{"duration=2s"}, own)
	search := saturate.Command{Scenario: "saturate", Systems: []string{p.name}, Seed: c.Seed, Set: sets, Secrets: c.Secrets, Outside: c.Outside}
	search.MaxRate = c.MaxRate
	search.TimeLimit = c.TimeLimit
	s, err := search.Effective()
	if err != nil {
		return err
	}
	if p.InProcess && c.TimeLimit == nil {
		trials := min(trialsPerSearch, trialsOfAllSearches/count)
		search.TimeLimit = new((time.Duration(trials) * (s.Warmup + s.Duration)).String())
	}
	params := search.Params(s)
	if params.TimeLimit, err = search.SearchTime(s); err != nil {
		return err
	}
	p.Speed = &speedPlan{Search: runner.Plan{Scenario: s, Command: search.CommandLine()}, Params: params}
	least := s.Duration
	if p.InProcess && !slices.ContainsFunc(own, func(set string) bool { return setsField(set, "duration") }) {
		least = time.Second // which holds thousands of requests
	}
	p.Speed.HalfLoad = func(knee float64) (runner.Plan, error) {
		enough := time.Duration(math.Ceil(saturate.MinOperations/(knee/2))) * time.Second
		half := []string{
			"repeat=3", "duration=" + max(enough, least).String(),
			"load.rate=50% of knee", fmt.Sprintf("load.knee={%q: %.0f}", p.System, knee),
		}
		return p.run("saturate", slices.Concat(sets, half)).Plan()
	}
	return nil
}

// withoutFields returns the --set arguments that change none of the fields.
func withoutFields(sets []string, fields ...string) []string {
	return slices.DeleteFunc(slices.Clone(sets), func(set string) bool { return setsField(set, fields...) })
}

// setsField reports whether a --set argument changes one of the fields, or something within it.
func setsField(set string, fields ...string) bool {
	return slices.ContainsFunc(fields, func(field string) bool {
		rest, ok := strings.CutPrefix(set, field)
		return ok && strings.IndexAny(rest, ".[=") == 0
	})
}

// ownSets returns the --set arguments for a scenario that has only the system with the given index.
func ownSets(sets []string, index int) (own []string) {
	for _, set := range sets {
		if rest, ok := strings.CutPrefix(set, fmt.Sprintf("systems[%d]", index)); ok {
			own = append(own, "systems[0]"+rest)
		} else if !setsField(set, "systems") {
			own = append(own, set)
		}
	}
	return own
}
