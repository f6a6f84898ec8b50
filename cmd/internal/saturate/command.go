// Package saturate implements nines saturate, which searches for the highest sustainable rate.
package saturate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/runner"
	"nines/internal/humanize"
	"nines/internal/quantity"
	"nines/internal/redact"
	"nines/results"
)

// Command is nines saturate, with its flags.
type Command struct {
	Scenario  string   `arg:"" optional:"" predictor:"scenario" default:"saturate" help:"A built-in scenario or a YAML file. Default: saturate."`
	SLO       *string  `name:"slo-p99" placeholder:"TIME" group:"Search:" help:"Limit on the p99 response time. Default: the scenario's load.deadline."`
	MaxRate   *float64 `placeholder:"OPS" group:"Search:" help:"Highest rate to try, in operations per second. Default: 200000, or 2000000 for in-process systems."`
	TimeLimit *string  `placeholder:"TIME" group:"Search:" help:"How long the search of each system may take, with its rounds. Default: 2m, or more with a longer --duration or in virtual time."`
	Systems   []string `placeholder:"NAME" group:"Scenario:" help:"Systems to test instead of the scenario's."`
	Duration  *string  `placeholder:"TIME" group:"Scenario:" help:"Length of the measured period of each trial. Default: 3s."`
	Nodes     *string  `placeholder:"N" group:"Scenario:" help:"Number of nodes in each cluster."`
	Seed      *string  `placeholder:"N" group:"Scenario:" help:"Random seed for the load."`
	Set       []string `sep:"none" placeholder:"PATH=VALUE" group:"Scenario:" help:"Override any scenario field, such as load.policy=leader. May be repeated."`
	cmdline.KubeFlags
	cmdline.Safeguards
	Out string `placeholder:"DIR" group:"Output:" help:"Results directory, which must be new or empty. Default: results/SCENARIO-TIME."`
	cmdline.MetricsFlags
	cmdline.Output

	Secrets *redact.Secrets  `kong:"-"`
	Outside assembly.Outside `kong:"-"`
}

// Help returns the details for nines saturate --help.
func (*Command) Help() string {
	return "The maximum sustainable throughput, or knee, is the highest rate at which the p99 response time meets the SLO and the backlog does not grow.\n\n" +
		"Closed-loop trials give a first estimate. Then the rate goes up after each open-loop trial that sustained it, and down after " +
		"any other. The knee has a range, which covers the rates with mixed outcomes, so a noisy machine widens it. Trials " +
		"have a warm-up of 1s and no faults or probes, and the systems take turns.\n\n" +
		"Several systems are also compared in interleaved closed-loop rounds. Each gets its ratio to the first, with a confidence " +
		"interval, and its CPU time per operation. Systems that cannot be told apart tie.\n\n" +
		"In virtual time, the search needs the model of CPU time. It has no rounds, and repeats exactly unless it reaches its time limit.\n\n" +
		"The knees are written to saturation.json and knee.yaml. With knee.yaml in its load, a scenario can use a rate such as '60% of " +
		"knee'. Ctrl-C reports the completed trials. A search cannot be resumed." +
		cmdline.Examples(
			"nines saturate --systems paxos,etcdraft --slo-p99 50ms",
			"nines saturate my.yaml --set disk.kind=memory",
			"nines saturate --systems paxos,epaxos --set time=virtual --set cpu.model=go-tcp",
		) +
		cmdline.ExitCodes(cmdline.Codes{
			exit.OK:          "Every system has a knee, or a lower bound on it.",
			exit.Violation:   "A consistency violation.",
			exit.Invalid:     "A system sustained no rate, or a verdict is inconclusive.",
			exit.Interrupted: cmdline.Interrupted,
		})
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal) error {
	from, err := exit.InterruptibleValue(ctx, func() (overrides.Source, error) { return overrides.Open(c.Scenario, c.Outside), nil })
	if err != nil {
		return err
	}
	s, err := c.effectiveFrom(from)
	if err != nil {
		return err
	}
	if err := c.CheckUsed(s); err != nil {
		return err
	}
	limit, err := c.SearchTime(s)
	if err != nil {
		return err
	}
	search := c.Params(s)
	search.TimeLimit = limit
	warnings := from.DroppedSettings(c.Systems, overrides.ValidSets(c.changes(), c.Set), s)
	warnings = append(warnings, overrides.OverriddenFlags(c.changes(), c.Set)...)
	plan := runner.Plan{Scenario: s, Command: c.CommandLine(), Warnings: warnings}
	return runSaturation(ctx, t, c.Options(c.Out, c.KubeFlags, c.MetricsFlags, c.Output), plan, search)
}

// changes returns the overrides from all flags except --set.
func (c *Command) changes() []overrides.Change {
	return overrides.ChangesOf(c.Systems, []overrides.Option{
		{Name: "--slo-p99", Path: "load.deadline", Value: c.SLO},
		{Name: "--duration", Path: "duration", Value: c.Duration},
		{Name: "--nodes", Path: "nodes", Value: c.Nodes},
		{Name: "--seed", Path: "seed", Value: c.Seed},
	})
}

// searchDefaults turn a scenario into one step of the search: a short trial at a constant rate, without
// faults or probes.
var searchDefaults = []scenario.Set{
	{Path: "faults"}, {Path: "repeat", Value: "1"}, {Path: "probes.rate", Value: "0"},
	{Path: "warmup", Value: "1s"}, {Path: "duration", Value: "3s"},
	{Path: "load.ramp"}, {Path: "load.burst"}, {Path: "load.diurnal"}, {Path: "load.schedule"},
}

// Effective returns the base scenario of the search, whose deadline is the SLO. It shortens the client
// timeout, because requests that wait far beyond the SLO on an overloaded system only burden the
// machine. It leaves time for all attempts of the policy.
func (c *Command) Effective() (*scenario.Scenario, error) {
	return c.effectiveFrom(overrides.Open(c.Scenario, c.Outside))
}

func (c *Command) effectiveFrom(from overrides.Source) (*scenario.Scenario, error) {
	s, err := from.Read(c.Secrets, searchDefaults, c.changes(), c.Set)
	if err != nil {
		return nil, err
	}
	if soon := max(time.Second, 10*s.Load.Deadline, setup.PolicyTime(s.Load.Policy)+s.Load.Deadline); soon < s.Load.Abandon {
		sets := append(searchDefaults[:len(searchDefaults):len(searchDefaults)], scenario.Set{Path: "load.abandon", Value: soon.String()})
		if s, err = from.Read(c.Secrets, sets, c.changes(), c.Set); err != nil {
			return nil, err
		}
	}
	var wrong error
	switch {
	case len(s.Matrix) > 0:
		wrong = errors.New("saturate cannot search a matrix of scenarios: remove the matrix with --set matrix=")
	case assembly.HostOf(s.Host, "").Simulated:
		wrong = fmt.Errorf("host %s is simulated, so throughput cannot be measured: use host: inproc", s.Host)
	case s.Time == scenario.Virtual && len(withFreeCPU(s)) == len(s.Systems):
		wrong = errors.New("CPU time is free in virtual time, so it cannot show saturation: use time: real, or model it with --set cpu.model=go-tcp")
	case s.Time == scenario.Virtual && len(withFreeCPU(s)) > 0:
		wrong = fmt.Errorf("the CPU time of %s cannot be modeled, so it cannot saturate: remove it with --systems, or use time: real", humanize.All(withFreeCPU(s)))
	case s.Repeat > 1 || len(s.Faults) > 0:
		wrong = errors.New("saturate chooses its own repeats and injects no faults: remove repeat and faults from --set")
	case !runner.IsSteady(&s.Load):
		wrong = errors.New("saturate searches for the highest constant rate: remove ramp, burst, diurnal or schedule from --set")
	case s.Duration < time.Second:
		wrong = fmt.Errorf("duration %s is too short to tell whether the backlog grows: use 1s or more", humanize.Span(s.Duration))
	case c.MaxRate != nil && !(*c.MaxRate >= MinOperations/s.Duration.Seconds()):
		wrong = fmt.Errorf("--max-rate %v gives too few requests for a p99 in %s: use %.0f or more", *c.MaxRate, humanize.Span(s.Duration), MinOperations/s.Duration.Seconds())
	}
	if wrong != nil {
		return nil, exit.BadInput(wrong)
	}
	return s, nil
}

// withFreeCPU returns the labels of the systems whose CPU time the scenario does not model.
func withFreeCPU(s *scenario.Scenario) (labels []string) {
	for _, y := range s.Systems {
		if system, err := assembly.SystemOf(y); err != nil || !setup.ModelsCPU(s, system.Caps) {
			labels = append(labels, y.Label)
		}
	}
	return labels
}

// MinOperations is the expected number of operations at the lowest rate. Estimating a p99 needs 368
// samples, and the rest is a margin for random arrivals.
const MinOperations = 500

// Params returns the parameters of the search, except for its time limit.
func (c *Command) Params(s *scenario.Scenario) results.Search {
	p := results.Search{
		SLO:         s.Load.Deadline,
		Step:        0.05,
		Trials:      12,
		MinRate:     float64(int(MinOperations/s.Duration.Seconds()) + 1),
		MaxRate:     200_000,
		MaxSessions: 512,
	}
	if inProcess(s) {
		// These sessions need no connections. At 3 ms per write, 512 of them could not exceed 170,000 op/s.
		const sessions = 4096
		// Once the transfers in flight lock every account, further sessions can only conflict.
		fewAccounts := s.Workload.Accounts > 0 && s.Workload.Accounts < sessions*uint64(s.Workload.Span)
		if !fewAccounts {
			p.MaxSessions = sessions
		}
		p.MaxRate = 2_000_000
	}
	if c.MaxRate != nil {
		p.MaxRate = *c.MaxRate
	}
	return p
}

// inProcess reports whether all systems run inside the process of their trial.
func inProcess(s *scenario.Scenario) bool {
	isServer := func(y scenario.System) bool { return !assembly.HostOf(s.Host, y.Name).Virtual }
	return !slices.ContainsFunc(s.Systems, isServer)
}

// SearchTime returns how long the search of one system may take.
func (c *Command) SearchTime(s *scenario.Scenario) (time.Duration, error) {
	if c.TimeLimit == nil {
		limit := max(2*time.Minute, 30*(s.Warmup+s.Duration)) // enough, unless the system is slow to start
		if s.Time == scenario.Virtual {                       // the machine's speed must not decide where the search ends, and a high rate is slow to simulate
			limit *= 10
		}
		return limit, nil
	}
	limit, err := quantity.Duration(*c.TimeLimit)
	if err != nil || limit <= 0 {
		return 0, exit.BadInput(fmt.Errorf("--time-limit %q: want a positive duration, such as 90s or 10m", *c.TimeLimit))
	}
	return limit, nil
}

// CommandLine returns the command line that repeats the search in a new results directory.
func (c *Command) CommandLine() []string {
	words := overrides.CommandLine(c.Secrets, []string{c.Outside.Binary(), "saturate", c.Scenario}, c.changes(), c.Set)
	return append(words, LimitFlags(c.TimeLimit, c.MaxRate)...)
}

// LimitFlags returns the flags for the limits of a search that the user has set.
func LimitFlags(timeLimit *string, maxRate *float64) (words []string) {
	if timeLimit != nil {
		words = append(words, "--time-limit", *timeLimit)
	}
	if maxRate != nil {
		words = append(words, "--max-rate", strconv.FormatFloat(*maxRate, 'f', -1, 64))
	}
	return words
}
