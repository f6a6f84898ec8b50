package assembly

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"nines/adapters/host/kube"
	"nines/adapters/host/kubernetes"
	"nines/adapters/server"
	"nines/bench/run/registry"
	"nines/chaos"
	"nines/results"
)

// Kubernetes is the host whose nodes are pods.
const Kubernetes = results.Kubernetes

func onKubernetes() Host {
	caps := server.Caps | server.OfHosted | chaos.CanCrashProcess | chaos.CanCorrupt | chaos.CanTransfer | chaos.CanReplace
	inPrivilegedPods := agentCaps() &^ chaos.CanThrottle // the CPU limit of a pod belongs to Kubernetes
	return Host{
		Name: Kubernetes, Caps: caps | execCaps() | inPrivilegedPods, Refuses: fixedMembership(results.ErrInPods),
		Systems: serversThat((*registry.System).RunsInPods),
	}
}

// execCaps returns the faults that are injected by running a command in an unprivileged pod.
func execCaps() chaos.Caps {
	return chaos.CanCrash | chaos.CanStop | chaos.SiteCaps((*kubernetes.Site)(nil))
}

// Pods returns the workload that runs the trial's system on Kubernetes.
func (x *Spec) Pods() (kubernetes.Workload, error) {
	sys, err := registry.Lookup(x.System.Name)
	if err != nil {
		return kubernetes.Workload{}, err
	}
	if l := &x.Scenario.Links; l.RTT != nil || l.Profile != "lan" && l.Profile != "none" {
		return kubernetes.Workload{}, errors.New("links: pods use the cluster's real network: remove links")
	}
	w, err := x.World("")
	if err != nil {
		return kubernetes.Workload{}, err
	}
	what, err := sys.Pods(x.Settings, &w)
	if err != nil {
		return what, fmt.Errorf("system %s: %w", x.Label, err)
	}
	if what.Overlay, err = kube.ReadOverlay(cmp.Or(x.Settings["overlay"], os.Getenv(kube.OverlayFileVar))); err != nil {
		return what, fmt.Errorf("system %s: overlay: %w", x.Label, err)
	}
	what.Load, what.Secret = x.Scenario.Load.Agents, x.Secret
	return what, nil
}

// Manifests returns the YAML of the objects that the trial creates on Kubernetes, named after name. It
// omits Chaos Mesh objects, which depend on the cluster and on each fault's targets.
func (x *Spec) Manifests(name string) (string, error) {
	what, err := x.Pods()
	if err != nil {
		return "", err
	}
	what.Secret = "" // the manifests are printed
	text, err := kubernetes.Manifests(name, len(x.Nodes), what)
	drains := func(f chaos.Fault) bool { return slices.Contains(chaos.ReplacementsOf(f), chaos.Drained) }
	if err != nil || !slices.ContainsFunc(x.Faults(), drains) {
		return text, err
	}
	guard, err := kubernetes.GuardManifest(name, what)
	if guard == "" {
		return text, err
	}
	return text + "---\n# Exists during a drain, on the node of each drained pod.\n" + guard, nil
}
