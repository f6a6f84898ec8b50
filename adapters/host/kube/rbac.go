package kube

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
)

// This file describes permissions in a Kubernetes namespace.

// A Rule allows verbs on one resource. It corresponds to an entry in the rules of a Role.
type Rule struct {
	Group    string // the API group, or "" for the core group
	Resource string // such as pods or pods/eviction
	Verbs    []string
	// Optional means that a run starts without the permission, and only lacks a check, an explanation or
	// a kind of fault.
	Optional bool
}

// String returns text such as "list poddisruptionbudgets.policy".
func (r Rule) String() string {
	return strings.Join(r.Verbs, ", ") + " " + strings.TrimSuffix(r.Resource+"."+r.Group, ".")
}

// MergeRules returns the same permissions in sorted order, with one required and one optional rule for each
// resource at most.
func MergeRules(rules []Rule) (merged []Rule) {
	for _, optional := range []bool{false, true} {
		for _, r := range rules {
			if r.Optional != optional {
				continue
			}
			for _, verb := range r.Verbs {
				merged = add(merged, r, verb)
			}
		}
	}
	slices.SortStableFunc(merged, func(a, b Rule) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Resource, b.Resource))
	})
	return merged
}

// add adds one verb of r to rules, unless they allow it already.
func add(rules []Rule, r Rule, verb string) []Rule {
	for i := range rules {
		switch o := &rules[i]; {
		case o.Group != r.Group || o.Resource != r.Resource:
		case slices.Contains(o.Verbs, verb):
			return rules
		case o.Optional == r.Optional:
			o.Verbs = append(o.Verbs, verb)
			slices.Sort(o.Verbs)
			return rules
		}
	}
	r.Verbs = []string{verb}
	return append(rules, r)
}

// Denied reports whether the server says that the user may not apply a verb to a resource, such as pods
// or pods/eviction, in the namespace.
func (c *Client) Denied(ctx context.Context, verb, group, resource string) (bool, error) {
	resource, subresource, _ := strings.Cut(resource, "/")
	review := Object{
		"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
		"spec": Object{"resourceAttributes": Object{"namespace": c.Namespace, "verb": verb, "group": group, "resource": resource, "subresource": subresource}},
	}
	var result struct{ Status *struct{ Allowed bool } }
	err := c.do(ctx, http.MethodPost, "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", nil, review, &result)
	return err == nil && result.Status != nil && !result.Status.Allowed, err
}
