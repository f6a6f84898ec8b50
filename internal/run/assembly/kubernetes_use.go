package assembly

import (
	"regexp"
	"slices"

	"nines/chaos"
)

// A KubernetesUse says how a trial depends on a Kubernetes cluster. Greater values depend on it more.
type KubernetesUse int

// The ways in which a trial can depend on a Kubernetes cluster.
const (
	NoKubernetes   KubernetesUse = iota
	AnyCommand                   // a fault runs a command of the user's, which might call kubectl
	KubectlCommand               // a fault's command names a Kubernetes client
	InPods                       // the nodes or the targets of the faults are pods
)

var kubernetesClient = regexp.MustCompile(`\b(kubectl|helm|oc)\b`)

// KubernetesUseOf returns the greatest use of Kubernetes among trials.
func KubernetesUseOf(trials ...Trial) (use KubernetesUse) {
	for _, p := range trials {
		if p.Host().Name == Kubernetes || p.SelectsPods() {
			return InPods
		}
		for _, f := range p.Faults() {
			switch {
			case f.Needs()&chaos.CanRun == 0:
			case kubernetesClient.MatchString(f.String()):
				use = max(use, KubectlCommand)
			default:
				use = max(use, AnyCommand)
			}
		}
	}
	return use
}

// SelectsPods reports whether the load goes to endpoints, and the faults to the existing pods that a
// selector matches.
func (p Trial) SelectsPods() bool { return hasSelector(p.System.Settings) && p.Host().Shared }

func hasSelector(settings map[string]string) bool { return settings["selector"] != "" }

// Faults returns every fault of the trial, including those that prepare an episode.
func (p Trial) Faults() (all []chaos.Fault) {
	for _, step := range p.Scenario.Faults {
		all = slices.Concat(all, step.Stage, []chaos.Fault{step.Fault})
	}
	return all
}
