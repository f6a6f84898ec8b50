package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/bench/scenario"
	"nines/cmd/nines/internal/console"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/runner"
	"nines/internal/base/redact"
	"nines/internal/run/assembly"
)

type scorecardCmd struct {
	Systems   []string `predictor:"system" placeholder:"NAME" group:"Scenario:" help:"Systems to measure: built-in protocols, real servers or system files. Default: the built-in consensus and commit protocols."`
	MaxRate   *float64 `placeholder:"OPS" group:"Scenario:" help:"Highest rate to try, in operations per second. Default: 200000, or 2000000 for in-process systems."`
	TimeLimit *string  `placeholder:"TIME" group:"Scenario:" help:"How long the search of each system may take, with its rounds. Default: 2m, or 80s for in-process systems."`
	Seed      *string  `placeholder:"N" group:"Scenario:" help:"Random seed for the load and the faults."`
	Set       []string `sep:"none" placeholder:"PATH=VALUE" group:"Scenario:" help:"Override a scenario field in the steps that it applies to, such as nodes=5. May be repeated."`
	DryRun    bool     `group:"Safety:" help:"Print the steps, the faults and everything that would be started. Change nothing."`
	Out       string   `predictor:"directory" placeholder:"DIR" group:"Output:" help:"Results directory, which must be new or empty. Default: results/scorecard-TIME."`
	Quiet     bool     `short:"q" group:"Output:" help:"Print only errors, and the JSON if requested."`
	JSON      bool     `group:"Output:" help:"Print the scorecard as JSON instead of the summary."`

	secrets *redact.Secrets
}

// Help returns the details for nines scorecard --help.
func (*scorecardCmd) Help() string {
	return "Each system gets one row: maximum throughput, latency at half of that, messages and fsyncs per write, write downtime " +
		"after a crash and in a partition, projected nines per year, and the verdict. The built-in protocols take about 15 minutes " +
		"on an idle machine. A real server takes several minutes.\n\n" +
		"Systems of the same kind are compared in interleaved rounds, which give each one's ratio to the first and its CPU time " +
		"per operation. Systems that cannot be told apart tie.\n\n" +
		"The steps are ordinary results of nines run and nines saturate, in a directory for each system. Ctrl-C reports the " +
		"completed steps, and nines report rebuilds the scorecard from them. See docs/guides/scorecard.md." +
		examples(
			"nines scorecard",
			"nines scorecard --systems etcdraft,paxos,etcd",
			"nines scorecard --set nodes=5 --dry-run",
		) +
		exitCodes(codes{
			exit.OK:          "The scorecard is complete. 3PC's violation in a partition is expected, and does not count.",
			exit.Violation:   "Any other consistency violation.",
			exit.Invalid:     "A value is missing or invalid, or a verdict is inconclusive.",
			exit.Interrupted: interrupted,
		})
}

func (c *scorecardCmd) Run(ctx context.Context, t console.Terminal) error {
	plans, err := c.plans()
	if err != nil {
		return err
	}
	o := runner.Options{Out: c.Out, DryRun: c.DryRun, Output: console.Mode{Quiet: c.Quiet, JSON: c.JSON}}
	changes := changesOf(c.Systems, []option{{"--seed", "seed", c.Seed}})
	command := commandLine(c.secrets, []string{"nines", "scorecard"}, changes, c.Set)
	return runner.Scorecard(ctx, t, o, plans, append(command, limitFlags(c.TimeLimit, c.MaxRate)...))
}

// plans reads the scenarios of all steps, so that a mistake shows before the first trial.
func (c *scorecardCmd) plans() (plans []runner.ScorePlan, err error) {
	systems := c.Systems
	if systems == nil {
		systems = []string{"etcdraft", "hashiraft", "raft", "paxos", "omnipaxos", "paxos-classic", "2pc", "3pc", "paxoscommit"}
	}
	// Reading all systems as one scenario finds unknown names, duplicate labels and indexes out of range.
	cluster := slices.DeleteFunc(slices.Clone(c.Set), func(set string) bool { return !setsField(set, "systems", "nodes", "host", "hosts") })
	all, err := readScenario(c.secrets, "saturate", nil, []change{changeSystems(systems)}, cluster)
	if err != nil {
		return nil, err
	}
	if assembly.HostOf(all.Host, "").Shared || assembly.KubernetesUseOf(assembly.List(all)...) != assembly.NoKubernetes {
		return nil, exit.BadInput(errors.New("a scorecard overloads and crashes its systems, so it uses neither existing clusters nor Kubernetes: use nines run"))
	}
	for _, set := range c.Set {
		if path, _, _ := strings.Cut(set, "="); path == "systems" || setsField(set, "matrix", "thresholds") {
			return nil, exit.BadInput(fmt.Errorf("--set %s: a scorecard has one row for each of --systems, and no matrix or thresholds: remove it", path))
		}
	}
	for i, name := range systems {
		p, err := c.plan(name, all.Systems[i], ownSets(c.Set, i))
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	return plans, nil
}

// scoreScenarios returns the scenario of a kind of system's faults, and the --set arguments that adapt it.
// It also returns those that adapt the scenario saturate for the two steps that measure speed.
func scoreScenarios(commit, inProcess bool) (name string, faults, speed []string) {
	const (
		writes = "workload={name: ycsb-a, reads: 0, keys: 1000, distribution: uniform}"
		// With this many accounts, transactions rarely conflict even at the maximum throughput.
		transfers    = "workload={name: transfer-skewed, reads: 0, accounts: 20000, initial: 1000000, distribution: uniform}"
		fewTransfers = "workload={name: bank, reads: 0, accounts: 200, initial: 1000000}"
		noRelay      = "links=none"
		// Real fsyncs under load stall a virtual machine, and with it the load generator.
		simulatedDisk = "disk={kind: memory, sync: 1ms}"
		shortWarmup   = "warmup=500ms"
	)
	switch {
	case inProcess && commit:
		return "scorecard-commit", nil, []string{transfers, simulatedDisk, shortWarmup, "load.policy=owner"}
	case inProcess: // no request is forwarded, and the proposers of leaderless Paxos do not compete
		return "scorecard-faults", nil, []string{writes, simulatedDisk, shortWarmup, "load.policy=leader"}
	case commit:
		return "scorecard-servers", []string{fewTransfers}, []string{transfers, noRelay}
	}
	return "scorecard-servers", nil, []string{writes, noRelay}
}

// plan returns the steps of one system, as the commands that a user could type.
func (c *scorecardCmd) plan(name string, system scenario.System, sets []string) (p runner.ScorePlan, err error) {
	p.System = system.Label
	p.Commit = slices.ContainsFunc(assembly.Catalog().Systems, func(e scenario.SystemEntry) bool {
		return e.Name == system.Name && e.Partitioned
	})
	inProcess := system.Definition == "" && assembly.HostOf("inproc", system.Name).Virtual
	p.InProcess = inProcess
	if !inProcess {
		p.Jobs = runner.AutoJobs
	}
	one := []string{name}
	faults := runCmd{Systems: one, Seed: c.Seed, Jobs: p.Jobs, secrets: c.secrets}
	var speed []string
	faults.Scenario, faults.Set, speed = scoreScenarios(p.Commit, inProcess)
	speed = append(speed, "duration=2s")
	for _, set := range sets {
		ofDisk := inProcess && setsField(set, "disk") // the faults run in virtual time, which has no real files
		if !ofDisk && !setsField(set, "duration", "warmup", "workload") {
			faults.Set = append(faults.Set, set)
		}
		if !setsField(set, "faults", "probes", "repeat", "time", "load.rate") {
			speed = append(speed, set)
		}
	}

	if p.Faults, err = faults.plan(); err != nil {
		return p, err
	}
	search := saturateCmd{Scenario: "saturate", Systems: one, Seed: c.Seed, Set: speed, secrets: c.secrets}
	search.MaxRate = c.MaxRate
	search.TimeLimit = c.TimeLimit
	if p.Search.Scenario, err = search.effective(); err != nil {
		return p, err
	}
	if s := p.Search.Scenario; inProcess && c.TimeLimit == nil { // a shorter search than usual, so that nine take about 15 minutes
		search.TimeLimit = new((32 * (s.Warmup + s.Duration)).String())
	}
	p.Params = search.search(p.Search.Scenario)
	if p.Params.TimeLimit, err = search.timeLimit(p.Search.Scenario); err != nil {
		return p, err
	}
	p.Search.Command = search.command()
	p.HalfLoad = func(knee float64) (runner.Plan, error) {
		enough := time.Duration(math.Ceil(minOperations/(knee/2))) * time.Second
		half := []string{
			"repeat=3", "duration=" + max(enough, p.Search.Scenario.Duration).String(),
			"load.rate=50% of knee", fmt.Sprintf("load.knee={%q: %.0f}", p.System, knee),
		}
		load := runCmd{Scenario: "saturate", Systems: one, Seed: c.Seed, Set: slices.Concat(speed, half), secrets: c.secrets}
		return load.plan()
	}
	return p, nil
}

// plan returns the run of the command's only scenario.
func (c *runCmd) plan() (runner.Plan, error) {
	s, err := c.effective()
	return runner.Plan{Scenario: s, Command: c.command()}, err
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
