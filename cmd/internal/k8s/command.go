// Package k8s implements nines k8s, which prints Kubernetes manifests, runs in the pods of a Job, and fetches their slices.
package k8s

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/run"
	"nines/internal/redact"
)

// Command is nines k8s, with its subcommands.
type Command struct {
	Job       jobCmd       `cmd:"" help:"Print a Job that runs nines inside the cluster, in one pod or many."`
	Merge     mergeCmd     `cmd:"" help:"Fetch the slices of a Job, and merge them."`
	Manifests manifestsCmd `cmd:"" help:"Print the Kubernetes objects that a run would create."`

	Start   startCmd   `cmd:"" hidden:"" help:"Execute the command of a Job. Started by its pod."`
	Archive archiveCmd `cmd:"" hidden:"" help:"On SIGTERM, print the results of a Job. Started by its pod."`
	Send    sendCmd    `cmd:"" hidden:"" help:"Print the results that a pod holds. Started by nines k8s merge."`
	Release releaseCmd `cmd:"" hidden:"" help:"Let a pod that holds its results exit. Started by nines k8s merge."`
}

type manifestsCmd struct {
	Scenario string   `arg:"" optional:"" predictor:"scenario" default:"failover" help:"A built-in scenario or a YAML file. Default: failover."`
	Systems  []string `predictor:"system" placeholder:"NAME" help:"Systems to run instead of the scenario's. Default: etcd for a built-in scenario whose systems cannot all run in pods."`
	Nodes    *string  `placeholder:"N" help:"Number of nodes in each cluster."`
	Set      []string `sep:"none" placeholder:"PATH=VALUE" help:"Override any scenario field, such as load.policy=leader. May be repeated."`
}

// Help returns the details for nines k8s manifests --help.
func (*manifestsCmd) Help() string {
	return "nines run --host kubernetes creates these objects and deletes them at the end. This command does not contact a cluster.\n\n" +
		"It prints one set of objects for each system and matrix cell that differs. Chaos Mesh objects are omitted, because they depend on the cluster." +
		cmdline.Examples("nines k8s manifests --nodes 5") +
		cmdline.ExitCodes(nil)
}

func (c *manifestsCmd) Run(ctx context.Context, t console.Terminal) error {
	s, err := exit.InterruptibleValue(ctx, func() (*scenario.Scenario, error) { return c.scenario(redact.FromContext(ctx)) })
	if err != nil {
		return err
	}
	var all []string
	for _, p := range assembly.List(s) {
		if p.Repeat > 1 || assembly.HostFor(p).Name != assembly.Kubernetes {
			continue
		}
		x, err := assembly.Specify(p)
		if err != nil {
			return err
		}
		text, err := x.Manifests("nines-example")
		if err != nil {
			return exit.BadInput(err)
		}
		if !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	if all == nil {
		all = []string{"# A run of this scenario connects to existing endpoints, and creates no Kubernetes objects.\n"}
	}
	_, err = fmt.Fprint(t.Out, strings.Join(all, "---\n"))
	return err
}

// scenario reads the scenario as nines run does. It adds --host kubernetes, unless the scenario already
// uses pods or an existing cluster.
func (c *manifestsCmd) scenario(secrets *redact.Secrets) (*scenario.Scenario, error) {
	from, host := overrides.Open(c.Scenario, nil), assembly.Kubernetes
	run := run.Command{Systems: c.Systems, Nodes: c.Nodes}
	if run.Systems == nil && from.Builtin && !runsInPods(from) {
		run.Systems = []string{"etcd"}
	}
	placed := func(p assembly.Trial) bool {
		return assembly.HostFor(p).Name == host || assembly.HostFor(p).Shared && p.System.Settings["endpoints"] != ""
	}
	if s, err := from.Read(secrets, nil, run.Changes(), c.Set); err == nil && slices.ContainsFunc(assembly.List(s), placed) {
		return s, nil
	}
	run.Host = &host
	return from.Read(secrets, nil, run.Changes(), c.Set)
}

// runsInPods reports whether all systems of a scenario can run on Kubernetes with their own settings.
func runsInPods(from overrides.Source) bool {
	s, err := scenario.Parse(from.File, from.Data, assembly.Catalog(), scenario.Set{Path: "host", Value: assembly.Kubernetes})
	return err == nil && !slices.ContainsFunc(assembly.List(s), func(p assembly.Trial) bool {
		x, err := assembly.Specify(p)
		if err == nil {
			_, err = x.Pods()
		}
		return err != nil
	})
}
