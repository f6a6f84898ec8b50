package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/internal/buildid"
	"nines/internal/environ"
	"nines/results"
)

// StartsServers reports whether a trial starts server processes in a sandbox or on machines.
func StartsServers(p assembly.Trial) bool {
	return assembly.HostFor(p).Open != nil && !assembly.HostFor(p).Shared && assembly.HostFor(p).Name != assembly.Kubernetes
}

// NoteIgnoredVariables names, once, the product variables that the servers of these trials do not inherit.
func NoteIgnoredVariables(d *console.Display, trials []assembly.Trial) {
	names := environ.Ignored()
	if len(names) == 0 || !slices.ContainsFunc(trials, StartsServers) {
		return
	}
	d.LineOnce("Ignored environment variables: %s. To pass one to a server, set it in the system's env: field.", strings.Join(names, ", "))
}

// A Pending run is what remains to be done of one scenario.
type Pending struct {
	Scenario    *scenario.Scenario
	Trials      []assembly.Trial
	resumed     *results.Run    // nil for a new run
	Search      *results.Search // set for a saturation search, in which each element of trials is a template for many trials
	Warnings    []string        // see [Plan.Warnings]
	Jobs        Jobs            // for the estimate of its duration
	Exploration *Exploration    // set for a search for bugs, whose trials are also templates
	slice       results.Slice
}

// An Exploration describes a search for bugs.
type Exploration struct {
	Outline string
	Takes   time.Duration
}

// PendingOf lists all trials of new runs.
func PendingOf(plans ...Plan) (all []Pending) {
	for _, p := range plans {
		all = append(all, Pending{Scenario: p.Scenario, Trials: p.Share.Of(assembly.Plan(p.Scenario)), Warnings: p.Warnings, slice: p.Share.Slice})
	}
	return all
}

// Options are the options of every command that runs trials.
type Options struct {
	Out        string // the results directory; empty means a new one below results
	Metrics    string // the address at which to serve Prometheus metrics, or ""
	Kubernetes KubeSelection
	DryRun     bool
	Yes        bool // do not ask before injecting faults into existing pods
	Output     console.Mode
	Slice      results.Slice // makes [Run] do one slice of its plans, by [Split]

	// AcceptDataLoss allows faults that destroy the data of existing pods. It is no field of the scenario, so that
	// neither a file nor an earlier run can give that consent.
	AcceptDataLoss bool

	split drySplit // for the dry run
}

// Preflight refuses runs that are too large for the machine, and pins the Kubernetes cluster if they use
// one. For a dry run, it then prints the plan and returns [errDryRun]. Otherwise it obtains the user's
// consent and, for a resumed run, its secrets. The caller closes the target, which may be nil.
func (f Options) Preflight(ctx context.Context, t console.Terminal, runs []Pending) (*kubetarget.Target, error) {
	for _, r := range runs {
		if f.Output.Quiet { // the outline is hidden, but a threshold must not pass for other trials without a warning
			warn(t, r.Scenario.Notes)
		} else {
			warn(t, r.Warnings)
		}
		dir := cmp.Or(f.Out, "results")
		if r.resumed != nil {
			dir = r.resumed.Dir()
			r.warnOfOtherBuild(t)
		}
		if err := capacity.Here(dir).Check(r.Trials); err != nil {
			return nil, exit.BadInput(err)
		}
	}
	target, err := f.Kubernetes.pin(ctx, t, runs)
	if target != nil {
		target.AcceptDataLoss = f.AcceptDataLoss
	}
	if err == nil {
		err = f.review(ctx, t, target, runs)
	}
	for _, r := range runs {
		if err == nil && r.resumed != nil && len(r.Trials) > 0 {
			err = restoreSecrets(ctx, t, r.resumed)
		}
	}
	if err == nil {
		return target, nil
	}
	target.Close()
	if ctx.Err() != nil {
		return nil, fmt.Errorf("%w before the first trial", exit.ErrInterrupted)
	}
	return nil, err
}

// warnOfOtherBuild warns even with --quiet, because the user can still stop before the trials are mixed.
func (r Pending) warnOfOtherBuild(t console.Terminal) {
	if m := r.resumed.Manifest(); len(r.Trials) > 0 && buildid.Differs(m.Versions.Modules) {
		fmt.Fprintf(t.Err, "warning: %s was started by another build of nines, so the trials may not be comparable; to start again, run: %s\n",
			r.resumed.Dir(), m.CommandLine())
	}
}

func warn(t console.Terminal, warnings []string) {
	for _, text := range warnings {
		fmt.Fprintln(t.Err, "warning:", text)
	}
}

// errDryRun ends a command successfully after its dry run was printed.
const errDryRun = exit.Status(exit.OK)

func (f Options) review(ctx context.Context, t console.Terminal, target *kubetarget.Target, runs []Pending) error {
	if err := checkPermissions(ctx, target, runs); err != nil {
		return err
	}
	existing, err := existingPods(ctx, target, runs)
	if err != nil {
		return err
	}
	if f.DryRun {
		d, err := newDryRun(target.Record(), runs, existing)
		if err != nil {
			return err
		}
		d.drySplit = f.split
		if err := d.print(t.Out, f.Output); err != nil {
			return err
		}
		return errDryRun
	}
	ask := !f.Yes && t.Interactive() && existing.faulted()
	if target != nil && (ask || !f.Output.Quiet) {
		fmt.Fprintf(t.Err, "Kubernetes: %s\n", target.Record())
		existing.print(t.Err)
	}
	if !f.Output.Quiet {
		announceWrites(t, runs)
	}
	if ask {
		return console.Confirm(ctx, t, "Inject these faults?")
	}
	return nil
}

// announceWrites prints what the runs will write to existing clusters.
func announceWrites(t console.Terminal, runs []Pending) {
	show := console.NewDisplay(t.Err, false)
	defer show.Close()
	for _, r := range runs {
		for _, p := range r.Trials {
			if !assembly.HostFor(p).Shared {
				continue
			}
			if x, err := assembly.Specify(p); err == nil { // an invalid configuration is reported when the trial starts
				show.LineOnce("Connects to the existing %s cluster. %s", p.Label, describeWrites(x))
			}
		}
	}
}
