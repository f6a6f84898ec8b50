package kube

import (
	"context"
	"net/http"
	"strings"
)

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
