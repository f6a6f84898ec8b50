package chaos

import (
	"context"

	"nines/bench"
)

// A Replacer is a cluster whose nodes are pods. Kubernetes replaces a pod that is gone, possibly on
// another machine.
type Replacer interface {
	// Replace triggers the replacement of the nodes' pods. settled waits until all are ready again,
	// and describes what happened to each.
	Replace(ctx context.Context, how Replacement, nodes []string) (settled func(context.Context) (string, error), err error)
}

// A Replacement is a way to trigger the replacement of pods.
type Replacement string

// The ways to replace pods.
const (
	Deleted      Replacement = "delete-pod"       // the pods are deleted
	ForceDeleted Replacement = "force-delete-pod" // the pods are deleted without a grace period
	Evicted      Replacement = "evict-pod"        // the pods are evicted
	Drained      Replacement = "drain"            // the pods are evicted, and kept off their machines until they have settled
	RolledBy     Replacement = "rollout"          // the pods are replaced one at a time, as in an upgrade
)

// podKinds are the faults that apply only to pods. Each is named after its [Replacement].
var podKinds = []kind{
	{
		Name: string(Deleted), Needs: CanReplace, Usage: []string{"delete-pod(T)"}, Example: "delete-pod(leader)",
		Does:         "Delete pods gracefully, when their disruption budgets allow it. Healing waits until the replacements are ready",
		inject:       replacePods,
		class:        bench.FaultClass{Restart: bench.AfterCrash},
		endsByItself: true,
	},
	{
		Name: string(ForceDeleted), Needs: CanReplace, Usage: []string{"force-delete-pod(T)"}, Example: "force-delete-pod(leader)",
		Does:         "Delete pods without a grace period, like kubectl delete --force. A replacement may start before the old pod's processes have exited",
		inject:       replacePods,
		class:        bench.FaultClass{Restart: bench.AfterCrash},
		endsByItself: true,
	},
	{
		Name: string(Evicted), Needs: CanReplace, Usage: []string{"evict-pod(T)"}, Example: "evict-pod(leader)",
		Does:         "Evict pods through the Eviction API, as an autoscaler does. They may return to the same Kubernetes nodes",
		inject:       replacePods,
		class:        bench.FaultClass{Restart: bench.AfterCrash},
		endsByItself: true,
	},
	{
		Name: string(Drained), Needs: CanReplace, Usage: []string{"drain(T)"}, Example: "drain(leader)",
		Does:   "Evict pods, as kubectl drain would. Only the target pods are evicted, and they stay off their Kubernetes nodes until the fault is healed",
		inject: replacePods,
		class:  bench.FaultClass{Restart: bench.AfterCrash},
	},
	{
		Name: string(RolledBy), Needs: CanReplace, Usage: []string{"rollout()"}, Example: "rollout()",
		Does:  "Replace all pods in turn, like kubectl rollout restart. Each pod is replaced when the previous one is ready",
		shape: noTarget, inject: replacePods,
		class:        bench.FaultClass{Restart: bench.AfterCrash},
		endsByItself: true,
	},
}
