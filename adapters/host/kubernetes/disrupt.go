package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"nines/adapters/host/kube"
	"nines/chaos"
	"nines/internal/humanize"
)

// A notYet is the reason why a fault cannot be injected now. Nothing has been changed, so the fault
// scheduler tries again later.
type notYet struct{ error }

func (e notYet) Unwrap() error { return e.error }
func (notYet) Postpone() bool  { return true }

// A disrupter deletes and evicts pods within their disruption budgets, and without destroying a user's data.
type disrupter struct {
	*Cluster
	theirs *Theirs // nil if nines created the pods
}

// AllBudgets as [Theirs.IgnoreBudget] stands for every budget, including those that the user may not list.
const AllBudgets = "all"

// withoutBudgets is the remedy for a user who may not list the disruption budgets.
const withoutBudgets = "to remove pods regardless of their budgets, add --ignore-budget " + AllBudgets

// ignores reports whether deletions may violate a budget.
func (d disrupter) ignores(budget string) bool {
	return d.theirs != nil && (d.theirs.IgnoreBudget == budget || d.theirs.IgnoreBudget == AllBudgets)
}

// admit returns an error unless all these pods may be replaced at once.
func (d disrupter) admit(ctx context.Context, how chaos.Replacement, pods []*kube.Pod) error {
	if d.theirs != nil {
		if err := d.guardData(pods, (*kube.Pod).LossOnReplacement); err != nil {
			return err
		}
	}
	if how == chaos.RolledBy { // the StatefulSet replaces one pod at a time, and budgets do not apply to it
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	budgets, err := d.api.Budgets(ctx)
	if kube.HasStatus(err, http.StatusForbidden, http.StatusNotFound) {
		if d.theirs == nil || d.ignores(AllBudgets) { // the API server still checks evictions
			return nil
		}
		return fmt.Errorf("cannot check the disruption budgets: %w: grant the RBAC permission list poddisruptionbudgets.policy; %s", err, withoutBudgets)
	}
	budgets = slices.DeleteFunc(budgets, func(b *kube.Budget) bool {
		return d.ignores(b.Metadata.Name) && !evicts(how) || readyIn(b, pods) == 0
	})
	var all []*kube.Pod
	if err == nil && len(budgets) > 0 {
		all, err = d.pods(ctx, "")
	}
	if err != nil {
		return readError("check the disruption budgets", err)
	}
	for _, b := range budgets {
		if err := checkBudget(b, how, pods, readyIn(b, all)); err != nil {
			return err
		}
	}
	return nil
}

// readError wraps the error of a failed API read. Every error except a lack of permissions is treated as
// transient, so the fault is retried.
func readError(what string, err error) error {
	if err = fmt.Errorf("%s: %w", what, err); kube.HasStatus(err, http.StatusUnauthorized, http.StatusForbidden) {
		return err
	}
	return notYet{err}
}

func evicts(how chaos.Replacement) bool { return how == chaos.Evicted || how == chaos.Drained }

// readyIn counts the ready pods that a budget covers.
func readyIn(b *kube.Budget, pods []*kube.Pod) (n int) {
	for _, p := range pods {
		if p.Ready() && b.Covers(p) {
			n++
		}
	}
	return n
}

// checkBudget returns an error if a disruption budget forbids the loss of pods. ready is the number of
// its pods that are ready now, because the budget's status lags behind an earlier deletion.
func checkBudget(b *kube.Budget, how chaos.Replacement, pods []*kube.Pod, ready int) error {
	name, cost, spare := b.Metadata.Name, readyIn(b, pods), ready-b.Status.DesiredHealthy
	refusal := fmt.Sprintf("PodDisruptionBudget %s does not allow the loss of %s", name, podNames(pods))
	switch {
	case b.Status.ObservedGeneration < b.Metadata.Generation:
		return notYet{errors.New(refusal + ": its status is out of date")}
	case cost <= min(spare, b.Status.DisruptionsAllowed):
		return nil
	case cost <= spare || ready < b.Status.ExpectedPods:
		return notYet{fmt.Errorf("%s now: %d of its %s are ready", refusal, ready, humanize.Count(b.Status.ExpectedPods, "pod"))}
	case evicts(how):
		return fmt.Errorf("%s, although all its pods are ready: Kubernetes refuses every such eviction; use delete-pod with --ignore-budget %s", refusal, name)
	}
	return fmt.Errorf("%s, although all its pods are ready: to violate it on purpose, add --ignore-budget %s", refusal, name)
}

// disrupt deletes or evicts pods. If the first pod has changed since it was read, the fault is
// postponed, so that its targets are chosen again.
func (d disrupter) disrupt(ctx context.Context, how chaos.Replacement, pods []*kube.Pod) error {
	for i, p := range pods {
		if i > 0 { // the loss of the first pod may modify the others
			p = p.AnyVersion()
		}
		err := d.remove(ctx, how, p)
		switch {
		case err == nil:
		case i > 0:
			return fmt.Errorf("pod %s, after removing %s: %w", p.Metadata.Name, podNames(pods[:i]), err)
		case kube.HasStatus(err, http.StatusConflict, http.StatusNotFound, http.StatusTooManyRequests):
			return notYet{fmt.Errorf("pod %s: %w", p.Metadata.Name, err)}
		default:
			return fmt.Errorf("pod %s: %w", p.Metadata.Name, err)
		}
	}
	return nil
}

func (d disrupter) remove(ctx context.Context, how chaos.Replacement, p *kube.Pod) error {
	ctx, cancel := context.WithTimeout(ctx, admissionTimeout)
	defer cancel()
	if evicts(how) {
		return d.api.Evict(ctx, p)
	}
	return d.api.DeletePod(ctx, p, how == chaos.ForceDeleted)
}

// admissionTimeout limits a request that may have to pass admission webhooks.
const admissionTimeout = 6 * requestTimeout

func namesOf(pods []*kube.Pod) (names []string) {
	for _, p := range pods {
		names = append(names, p.Metadata.Name)
	}
	return names
}

func podNames(pods []*kube.Pod) string { return strings.Join(namesOf(pods), ", ") }
