package runner

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"nines/adapters/host/kubernetes"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/trialproc"
)

// A podGroup is the existing pods that one selector matches, and the faults planned for them.
type podGroup struct {
	Selector string   `json:"selector"`
	Pods     []string `json:"pods"`
	Faults   []string `json:"faults,omitempty"`
	Leader   string   `json:"leader,omitempty"` // the pod that has the leader label now
	// WithoutVolume are the pods whose data a fault may destroy, which --accept-data-loss has allowed.
	WithoutVolume []string `json:"without_volume,omitempty"`
}

type podGroups []podGroup

// existingPods lists the pods that the runs would use and did not create. It only reads.
func existingPods(ctx context.Context, target *kubetarget.Target, runs []Pending) (groups podGroups, err error) {
	checked := make(map[string]bool)
	for _, r := range runs {
		for _, p := range r.Trials {
			if !assembly.SelectsPods(p) && (assembly.HostFor(p).Name != assembly.Kubernetes || !registry.Lodged(p.System.Settings)) {
				continue
			}
			selector := p.System.Settings["selector"]
			i := slices.IndexFunc(groups, func(g podGroup) bool { return g.Selector == selector })
			if cell := fmt.Sprint(p.Scenario.Nodes, p.System.Settings, p.Faults()); !checked[cell] { // check every matrix cell once, because their faults differ
				checked[cell] = true
				g, err := selectedPods(ctx, target, p)
				if err != nil {
					return nil, exit.BadInput(err)
				}
				if i < 0 {
					i, groups = len(groups), append(groups, g)
				}
				groups[i].WithoutVolume = slices.Compact(slices.Sorted(slices.Values(append(groups[i].WithoutVolume, g.WithoutVolume...))))
			}
			for _, f := range p.Faults() {
				if !slices.Contains(groups[i].Faults, f.String()) {
					groups[i].Faults = append(groups[i].Faults, f.String())
				}
			}
		}
	}
	return groups, nil
}

// selectedPods returns the existing pods of a trial, without faults. It fails if a fault would destroy their data.
func selectedPods(ctx context.Context, target *kubetarget.Target, p assembly.Trial) (g podGroup, err error) {
	g.Selector = p.System.Settings["selector"]
	on, err := trialproc.ConnectKubernetes(target.Pinned())
	if err != nil {
		return g, err
	}
	theirs, nodes, err := selectorOf(p)
	if err != nil {
		return g, err
	}
	within, cancel := trialproc.WithAPITimeout(ctx)
	defer cancel()
	if g.WithoutVolume, err = on.CheckDataLoss(within, theirs, p.Faults()); err != nil {
		return g, err
	}
	if !assembly.SelectsPods(p) {
		g.Pods, err = on.Selected(within, nodes, theirs)
		return g, err
	}
	pods, err := trialproc.SelectPods(ctx, target.Pinned(), p)
	if err != nil {
		return g, err
	}
	g.Pods, g.Leader = pods.Describe()
	return g, target.ExpectPods(g.Selector, len(g.Pods))
}

// selectorOf describes the existing pods of a trial, and returns their number if they become its nodes.
func selectorOf(p assembly.Trial) (theirs *kubernetes.Theirs, nodes int, err error) {
	if assembly.SelectsPods(p) {
		theirs, err = registry.ExistingPods(p.System.Settings)
		return theirs, 0, err
	}
	x, err := assembly.Specify(p)
	if err != nil {
		return nil, 0, err
	}
	what, err := x.Pods()
	return what.Theirs, len(x.Nodes), err
}

// checkPermissions returns an error that lists the RBAC permissions that the runs need and the user lacks.
func checkPermissions(ctx context.Context, target *kubetarget.Target, runs []Pending) error {
	var trials []assembly.Trial
	for _, r := range runs {
		trials = append(trials, r.Trials...)
	}
	rules := assembly.KubernetesRules(trials...)
	if len(rules) == 0 {
		return nil
	}
	on, err := trialproc.ConnectKubernetes(target.Pinned())
	if err == nil {
		ctx, cancel := trialproc.WithAPITimeout(ctx)
		defer cancel()
		err = on.CheckPermissions(ctx, rules)
	}
	if err != nil {
		return exit.BadInput(err)
	}
	return nil
}

// faulted reports whether any of the pods would get a fault.
func (groups podGroups) faulted() bool {
	return slices.ContainsFunc(groups, func(g podGroup) bool { return len(g.Faults) > 0 })
}

func (groups podGroups) print(w io.Writer) {
	for _, g := range groups {
		faults := "none"
		if len(g.Faults) > 0 {
			faults = strings.Join(g.Faults, ", ")
		}
		pods := slices.Clone(g.Pods)
		if i := slices.Index(pods, g.Leader); i >= 0 {
			pods[i] += " (leader)"
		}
		fmt.Fprintf(w, "Existing pods with %s: %s\nFaults for these pods: %s\n", g.Selector, strings.Join(pods, ", "), faults)
		if len(g.WithoutVolume) > 0 {
			fmt.Fprintf(w, "With --accept-data-loss, the faults may destroy the data of these pods: %s\n", strings.Join(g.WithoutVolume, ", "))
		}
	}
}
