package kubernetes

import (
	"context"
	"os"
	"regexp"

	"nines/adapters/host/kube"
)

// defaultUser is the user and group of the pods if neither the cluster nor the overlay chooses one. The
// images of etcd and busybox would otherwise run as root.
const defaultUser = 1000

// securityContext returns the security context of the workload's pods.
func (w Workload) securityContext() kube.Object {
	c := kube.Object{"runAsNonRoot": true, "seccompProfile": kube.Object{"type": "RuntimeDefault"}}
	if !w.userAssigned {
		c["runAsUser"], c["runAsGroup"], c["fsGroup"] = defaultUser, defaultUser, defaultUser
	}
	return c
}

// assignsUsers reports whether the cluster gives each pod a user ID from its namespace's range, and
// rejects others. OpenShift does.
func assignsUsers(ctx context.Context, c *kube.Client) bool {
	return c.Serves(ctx, "security.openshift.io/v1")
}

// clusterDomain returns the DNS domain of the cluster, which is known only inside a pod.
func clusterDomain() string {
	resolver, _ := os.ReadFile("/etc/resolv.conf") // without the file, the default applies
	return domainIn(string(resolver))
}

// serviceSearch matches the search list that the kubelet writes: NAMESPACE.svc.DOMAIN svc.DOMAIN DOMAIN.
var serviceSearch = regexp.MustCompile(`(?m)^search +\S+\.svc\.\S+ +svc\.(\S*[^\s.])`)

func domainIn(resolver string) string {
	if m := serviceSearch.FindStringSubmatch(resolver); m != nil {
		return m[1]
	}
	return "cluster.local"
}
