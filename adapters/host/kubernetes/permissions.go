package kubernetes

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"nines/adapters/host/kube"
)

// CheckPermissions returns an error that lists every required permission that the user lacks. It checks
// nothing if the server offers no access reviews.
func (c *Cluster) CheckPermissions(ctx context.Context, rules []kube.Rule) error {
	var missing []string
	remedy := "nines k8s job prints a Role that has them"
	for _, r := range rules {
		if r.Optional {
			continue
		}
		lacks := kube.Rule{Group: r.Group, Resource: r.Resource}
		for _, verb := range r.Verbs {
			switch denied, err := c.api.Denied(ctx, verb, r.Group, r.Resource); {
			case kube.HasStatus(err, http.StatusForbidden, http.StatusNotFound):
				return nil
			case err != nil:
				return fmt.Errorf("kubernetes, namespace %s: check the RBAC permissions: %w", c.api.Namespace, err)
			case denied:
				lacks.Verbs = append(lacks.Verbs, verb)
			}
		}
		if lacks.Verbs != nil {
			missing = append(missing, lacks.String())
			if r.Resource == "poddisruptionbudgets" {
				remedy += "; " + withoutBudgets
			}
		}
	}
	if missing == nil {
		return nil
	}
	return fmt.Errorf("kubernetes, namespace %s: the run needs RBAC permissions that you lack: %s; %s", c.api.Namespace, strings.Join(missing, "; "), remedy)
}
