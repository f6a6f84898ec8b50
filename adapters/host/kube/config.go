// Package kube has what all users of Kubernetes share: the choice of a cluster, user and namespace by
// kubectl's rules, the overlay for pods, and permissions.
//
// This package is an implementation detail of nines.
package kube

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // the one auth-provider that kubectl still has
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// A Selection holds the values of kubectl's flags --kubeconfig, --context and --namespace.
type Selection struct{ File, Context, Namespace string }

// Config is a selection resolved against the kubeconfig files as they were when it was loaded.
type Config struct {
	Files     []string // absolute paths, in order of precedence
	Context   string   // empty if the service account of this process's pod is used
	Namespace string
	Cluster   *clientcmdapi.Cluster
	User      *clientcmdapi.AuthInfo
	REST      *rest.Config
}

// ErrNoConfig is returned when there is no kubeconfig and this process does not run in a pod.
var ErrNoConfig = errors.New("no kubeconfig names a cluster: want --kubeconfig FILE, the variable KUBECONFIG, or ~/.kube/config")

// LoadConfig reads the kubeconfig files and sends no request. getenv looks up environment variables.
func LoadConfig(s Selection, getenv func(name string) string) (*Config, error) {
	c := &Config{Files: files(s.File, getenv)}
	// Avoid client-go's default loading rules, which would also migrate files in the home directory.
	rules := &clientcmd.ClientConfigLoadingRules{ExplicitPath: s.File, Precedence: c.Files}
	all, err := rules.Load()
	if err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	c.Context = cmp.Or(s.Context, all.CurrentContext)
	var selected *clientcmdapi.Context
	switch {
	case len(all.Contexts) > 0:
		if selected, err = find(all, c.Context); err != nil {
			return nil, fmt.Errorf("kubeconfig: %w", err)
		}
	case s.File == "" && c.Context == "" && getenv("KUBERNETES_SERVICE_HOST") != "":
		all, selected = inCluster(getenv)
	default:
		return nil, ErrNoConfig
	}
	c.Namespace = cmp.Or(s.Namespace, selected.Namespace, "default")
	if len(validation.IsDNS1123Label(c.Namespace)) > 0 {
		return nil, fmt.Errorf("namespace %q: want at most 63 lower-case letters, digits and hyphens", c.Namespace)
	}
	c.Cluster, c.User = all.Clusters[selected.Cluster], cmp.Or(all.AuthInfos[selected.AuthInfo], clientcmdapi.NewAuthInfo())
	c.REST, err = clientcmd.NewNonInteractiveClientConfig(*all, cmp.Or(c.Context, inClusterName), &clientcmd.ConfigOverrides{}, rules).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	c.REST.UserAgent = "nines"
	return c, nil
}

func files(explicit string, getenv func(string) string) (paths []string) {
	names := filepath.SplitList(getenv(clientcmd.RecommendedConfigPathEnvVar))
	if explicit != "" {
		names = []string{explicit}
	} else if home, err := os.UserHomeDir(); err == nil && len(names) == 0 {
		names = []string{filepath.Join(home, clientcmd.RecommendedHomeDir, clientcmd.RecommendedFileName)}
	}
	for _, name := range names {
		if path, err := filepath.Abs(name); err == nil && name != "" && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// find returns the named kubeconfig context. It fails if the context or its cluster is not defined, with
// an error that lists the names that exist.
func find(all *clientcmdapi.Config, name string) (*clientcmdapi.Context, error) {
	contexts := strings.Join(slices.Sorted(maps.Keys(all.Contexts)), ", ")
	switch c := all.Contexts[name]; {
	case name == "":
		return nil, fmt.Errorf("no context is current: want --context with one of %s", contexts)
	case c == nil:
		return nil, fmt.Errorf("no context is called %q: there are %s", name, contexts)
	case all.Clusters[c.Cluster] == nil:
		return nil, fmt.Errorf("context %s: no cluster is called %q: there are %s", name, c.Cluster, strings.Join(slices.Sorted(maps.Keys(all.Clusters)), ", "))
	default:
		return c, nil
	}
}

const inClusterName = "in-cluster"

// inCluster describes the service account of this pod as a kubeconfig, so that it can be passed on
// to other processes like any other. [rest.InClusterConfig] has no such form.
func inCluster(getenv func(string) string) (*clientcmdapi.Config, *clientcmdapi.Context) {
	const account = "/var/run/secrets/kubernetes.io/serviceaccount/"
	namespace, _ := os.ReadFile(account + "namespace") // if the file is unreadable, the namespace is "default"
	server := net.JoinHostPort(getenv("KUBERNETES_SERVICE_HOST"), cmp.Or(getenv("KUBERNETES_SERVICE_PORT"), "443"))
	all := clientcmdapi.NewConfig()
	all.Clusters[inClusterName] = &clientcmdapi.Cluster{Server: "https://" + server, CertificateAuthority: account + "ca.crt"}
	all.AuthInfos[inClusterName] = &clientcmdapi.AuthInfo{TokenFile: account + "token"}
	all.Contexts[inClusterName] = &clientcmdapi.Context{
		Cluster: inClusterName, AuthInfo: inClusterName, Namespace: cmp.Or(getenv("POD_NAMESPACE"), strings.TrimSpace(string(namespace))),
	}
	return all, all.Contexts[inClusterName]
}
