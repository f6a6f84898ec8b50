package kube

import (
	"context"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// A Budget holds the fields of a PodDisruptionBudget that nines reads.
type Budget struct {
	Metadata struct {
		Name       string
		Generation int64
	}
	Spec   struct{ Selector *metav1.LabelSelector }
	Status struct {
		ObservedGeneration                               int64
		DisruptionsAllowed, DesiredHealthy, ExpectedPods int
	}
}

// Covers reports whether the budget applies to a pod. One whose selector cannot be parsed applies to all.
func (b *Budget) Covers(p *Pod) bool {
	s, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	return err != nil || s.Matches(labels.Set(p.Metadata.Labels))
}

// Budgets lists the PodDisruptionBudgets of the namespace.
func (c *Client) Budgets(ctx context.Context) ([]*Budget, error) {
	var list struct{ Items []*Budget }
	err := c.Get(ctx, Kind{Group: "policy/v1", Plural: "poddisruptionbudgets"}, "", nil, &list)
	return list.Items, err
}

// deleteOptions makes a deletion fail with a conflict if the pod was replaced or, unless its
// ResourceVersion is empty, modified since it was read.
func deleteOptions(p *Pod) Object {
	same := Object{"uid": p.Metadata.UID}
	if v := p.Metadata.ResourceVersion; v != "" {
		same["resourceVersion"] = v
	}
	return Object{"apiVersion": "v1", "kind": "DeleteOptions", "preconditions": same}
}

// DeletePod deletes exactly this pod, and never a later one with the same name. force skips its grace
// period.
func (c *Client) DeletePod(ctx context.Context, p *Pod, force bool) error {
	options := deleteOptions(p)
	if force {
		options["gracePeriodSeconds"] = 0
	}
	return c.do(ctx, http.MethodDelete, c.path(Pods, p.Metadata.Name), nil, options, nil)
}

// Evict is like DeletePod, but a PodDisruptionBudget may refuse it with status 429.
func (c *Client) Evict(ctx context.Context, p *Pod) error {
	o := Object{
		"apiVersion": "policy/v1", "kind": "Eviction", "deleteOptions": deleteOptions(p),
		"metadata": Object{"name": p.Metadata.Name, "namespace": c.Namespace},
	}
	return c.do(ctx, http.MethodPost, c.path(Pods, p.Metadata.Name, "eviction"), nil, o, nil)
}
