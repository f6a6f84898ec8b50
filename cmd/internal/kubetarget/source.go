package kubetarget

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authv1 "k8s.io/client-go/pkg/apis/clientauthentication/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

const (
	credentialVersion = "client.authentication.k8s.io/v1"
	credentialKind    = "ExecCredential"
)

// A credential is a token, a client certificate, or both.
type credential = authv1.ExecCredentialStatus

// brokered reports whether the user's credentials are served over the broker's socket. Credentials that
// are file paths are not, nor is basic authentication, which a credential plugin cannot provide.
func brokered(c *rest.Config) bool {
	inlineToken := c.BearerToken != "" && c.BearerTokenFile == ""
	return c.Username == "" && (inlineToken || len(c.KeyData) > 0 || c.ExecProvider != nil || c.AuthProvider != nil)
}

// A source obtains credentials as the user's kubeconfig prescribes.
type source struct {
	config   *rest.Config
	terminal io.Reader // nil if there is no terminal
	prompts  io.Writer
}

func (s source) fetch(ctx context.Context) (*credential, error) {
	transport, err := s.config.TransportConfig()
	if err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	if s.config.ExecProvider != nil && !transport.HasTokenAuth() && !transport.HasCertAuth() { // as in client-go, a token or certificate takes precedence over the plugin
		return s.runPlugin(ctx)
	}
	return s.static(ctx)
}

// static returns the credentials that client-go would send without running a plugin. As a side effect,
// client-go refreshes an expired OIDC token and saves the new one in the user's kubeconfig.
func (s source) static(ctx context.Context) (*credential, error) {
	config := rest.CopyConfig(s.config)
	if err := rest.LoadTLSFiles(config); err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	var sent tokenRecorder
	wrapped, err := rest.HTTPWrappersForConfig(config, &sent)
	if err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "/", nil)
	if err == nil {
		_, err = wrapped.RoundTrip(request)
	}
	if err != nil {
		return nil, fmt.Errorf("kubeconfig: %w", err)
	}
	c := &credential{Token: sent.token, ClientCertificateData: string(config.CertData), ClientKeyData: string(config.KeyData)}
	if config.AuthProvider != nil || config.BearerTokenFile != "" {
		c.ExpirationTimestamp = expiryOf(sent.token)
	}
	return c, nil
}

// A tokenRecorder keeps the bearer token of a request, and sends nothing.
type tokenRecorder struct{ token string }

func (t *tokenRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	t.token = strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

// expiryOf returns when a JSON Web Token should be replaced, or nil if token has no expiry.
func expiryOf(token string) *metav1.Time {
	const margin = 10 * time.Second // client-go refreshes an OIDC token this early
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return nil
	}
	var claims struct{ Exp float64 }
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || json.Unmarshal(payload, &claims) != nil || claims.Exp == 0 {
		return nil
	}
	return &metav1.Time{Time: time.Unix(int64(claims.Exp), 0).Add(-margin)}
}

// signInTimeout leaves time to sign in through a browser.
const signInTimeout = 5 * time.Minute

// runPlugin runs the user's credential plugin. client-go's own runner cannot be cancelled, and
// does not reveal when the credentials expire.
func (s source) runPlugin(ctx context.Context) (*credential, error) {
	plugin := s.config.ExecProvider
	interactive := s.terminal != nil && plugin.InteractiveMode != clientcmdapi.NeverExecInteractiveMode
	if !interactive && plugin.InteractiveMode == clientcmdapi.AlwaysExecInteractiveMode {
		return nil, fmt.Errorf("credential plugin %s has interactiveMode: Always, and standard input is not a terminal", plugin.Command)
	}
	info, err := s.pluginInput(interactive)
	if err != nil {
		return nil, fmt.Errorf("credential plugin %s: %w", plugin.Command, err)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, signInTimeout, fmt.Errorf("no credentials after %v", signInTimeout))
	defer cancel()
	cmd := exec.CommandContext(ctx, plugin.Command, plugin.Args...)
	cmd.Env, cmd.Stderr, cmd.WaitDelay = os.Environ(), s.prompts, time.Second
	for _, v := range plugin.Env {
		cmd.Env = append(cmd.Env, v.Name+"="+v.Value)
	}
	cmd.Env = append(cmd.Env, "KUBERNETES_EXEC_INFO="+string(info))
	if interactive {
		cmd.Stdin = s.terminal
	}
	out, err := cmd.Output()
	var printed authv1.ExecCredential
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return nil, fmt.Errorf("credential plugin %s is not on the PATH: %s", plugin.Command, cmp.Or(strings.TrimSpace(plugin.InstallHint), "install it"))
	case err != nil && !errors.Is(err, exec.ErrWaitDelay): // a browser that the plugin opened may keep the output pipe open
		return nil, fmt.Errorf("credential plugin %s: %w", plugin.Command, cmp.Or(context.Cause(ctx), err))
	case json.Unmarshal(out, &printed) != nil || printed.Status == nil || printed.Status.Token+printed.Status.ClientKeyData == "":
		return nil, fmt.Errorf("credential plugin %s printed no ExecCredential with a token or a client certificate", plugin.Command)
	}
	return printed.Status, nil
}

// pluginInput is the value of KUBERNETES_EXEC_INFO, which has the same fields in v1 and v1beta1.
func (s source) pluginInput(interactive bool) ([]byte, error) {
	info := authv1.ExecCredential{Spec: authv1.ExecCredentialSpec{Interactive: interactive}}
	info.APIVersion, info.Kind = s.config.ExecProvider.APIVersion, credentialKind
	if s.config.ExecProvider.ProvideClusterInfo {
		cluster, err := rest.ConfigToExecCluster(s.config)
		if err != nil {
			return nil, err
		}
		info.Spec.Cluster = new(authv1.Cluster)
		if err := authv1.Convert_clientauthentication_Cluster_To_v1_Cluster(cluster, info.Spec.Cluster, nil); err != nil {
			return nil, err
		}
	}
	return json.Marshal(info)
}
