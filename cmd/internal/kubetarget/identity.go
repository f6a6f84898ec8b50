package kubetarget

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"nines/adapters/host/kube"
	"nines/results"
)

// describe returns a cluster's identity, as far as the kubeconfig gives it, and its CA certificates. It
// sends no request.
func describe(c *kube.Config) (record results.KubernetesTarget, ca []byte, err error) {
	server, _, err := rest.DefaultServerUrlFor(c.REST)
	if err != nil {
		return record, nil, fmt.Errorf("kubeconfig: %w", err)
	}
	server.User, server.RawQuery = nil, "" // either may hold a password
	record = results.KubernetesTarget{Kubeconfig: c.Files, Context: c.Context, Server: server.String(), Namespace: c.Namespace}
	if ca = c.Cluster.CertificateAuthorityData; len(ca) == 0 && c.Cluster.CertificateAuthority != "" {
		if ca, err = os.ReadFile(c.Cluster.CertificateAuthority); err != nil {
			return record, nil, fmt.Errorf("kubeconfig: certificate-authority: %w", err)
		}
	}
	if len(ca) > 0 {
		sum := sha256.Sum256(ca)
		record.CASHA256 = hex.EncodeToString(sum[:])
	}
	return record, ca, nil
}

// Reload loads the configuration with which a run began, except for what flags select. If the
// recorded files are gone it reads the default ones. The result must still pass [Target.Expect].
func Reload(was *results.KubernetesTarget, flags kube.Selection, getenv func(string) string) (*kube.Config, error) {
	flags.Context, flags.Namespace = cmp.Or(flags.Context, was.Context), cmp.Or(flags.Namespace, was.Namespace)
	exists := func(path string) bool { _, err := os.Stat(path); return err == nil }
	return kube.LoadConfig(flags, func(name string) string {
		if name == "KUBECONFIG" && slices.ContainsFunc(was.Kubeconfig, exists) {
			return pathList(was.Kubeconfig...)
		}
		return getenv(name)
	})
}

// Expect fails unless the target is the one that a run recorded. [Target.Verify] then also requires
// the recorded namespace UID.
func (t *Target) Expect(was *results.KubernetesTarget) error {
	switch now := &t.record; {
	case now.Server != was.Server:
		return fmt.Errorf("the run began on server %s, and context %s now names %s", was.Server, t.context, now.Server)
	case now.CASHA256 != was.CASHA256:
		return fmt.Errorf("context %s now has another certificate authority for %s, so it may be another cluster", t.context, now.Server)
	case now.Namespace != was.Namespace:
		return fmt.Errorf("the run began in namespace %s, not %s", was.Namespace, now.Namespace)
	}
	t.record.NamespaceUID, t.identified = was.NamespaceUID, true
	return nil
}

// Verify signs in, with credentials that last for validFor if the plugin can provide them, and reads
// the namespace's UID. The first call records the UID, and later calls fail if it has changed: the
// address then leads to another cluster, as a reopened tunnel can. If the user may not read the
// namespace at the first call, only the server's address and certificate identify the cluster.
func (t *Target) Verify(ctx context.Context, validFor time.Duration) error {
	if err := t.broker.signIn(ctx, validFor); err != nil {
		return err
	}
	uid, status, err := t.namespaceUID(ctx)
	switch was := t.record.NamespaceUID; {
	case err != nil:
		return fmt.Errorf("kubernetes, %s: %w", &t.record, err)
	case !t.identified:
		t.record.NamespaceUID, t.identified = uid, true
	case was == "" || uid == was:
	case uid == "":
		return fmt.Errorf("kubernetes, %s: cannot confirm that this is the cluster on which the run began: reading the namespace returned %s", &t.record, status)
	default:
		return fmt.Errorf("kubernetes, %s: the namespace has UID %s, and had %s when the run began: the address leads to another cluster, or the namespace was recreated", &t.record, uid, was)
	}
	return nil
}

const requestTimeout = 20 * time.Second

// namespaceUID returns "" and the HTTP status if the server responds without the namespace.
func (t *Target) namespaceUID(ctx context.Context) (uid, status string, err error) {
	c, err := kube.LoadConfig(t.Selection(), os.Getenv)
	if err != nil {
		return "", "", err
	}
	server, _, err := rest.DefaultServerUrlFor(c.REST)
	if err != nil {
		return "", "", err
	}
	client, err := rest.HTTPClientFor(c.REST)
	if err != nil {
		return "", "", err
	}
	defer utilnet.CloseIdleConnectionsFor(client.Transport)
	ctx, cancel := context.WithTimeoutCause(ctx, requestTimeout, fmt.Errorf("no response within %v", requestTimeout))
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.JoinPath("api/v1/namespaces", c.Namespace).String(), nil)
	if err != nil {
		return "", "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return "", "", err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusUnauthorized {
		return "", "", errors.New("the API server rejects the credentials (401 Unauthorized)")
	}
	var namespace struct{ Metadata struct{ UID string } }
	_ = json.NewDecoder(io.LimitReader(response.Body, 1<<20)).Decode(&namespace) // an error page has no UID
	return namespace.Metadata.UID, response.Status, nil
}
