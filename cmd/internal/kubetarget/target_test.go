//go:build unix

package kubetarget

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host/kube"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) {
	if code, mine := Main(os.Args, os.Stdout, os.Stderr); mine {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}

// echoToken is an API server whose namespace UID is the request's bearer token.
func echoToken(w http.ResponseWriter, r *http.Request) {
	fmt.Fprintf(w, `{"metadata": {"uid": %q}}`, strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
}

// pin pins the context lab of a new kubeconfig, whose current context is prod.
func pin(t *testing.T, api http.HandlerFunc, user string, prompts io.Writer) (target *Target, file string) {
	t.Helper()
	server := httptest.NewTLSServer(api)
	t.Cleanup(server.Close)
	file = filepath.Join(t.TempDir(), "config")
	text := fmt.Sprintf(`
current-context: prod
contexts: [{name: lab, context: {cluster: lab, user: u}}, {name: prod, context: {cluster: prod, user: u}}]
clusters: [{name: lab, cluster: {server: %q, insecure-skip-tls-verify: true}}, {name: prod, cluster: {server: "https://127.0.0.1:1"}}]
users: [{name: u, user: %s}]
`, server.URL, user)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := kube.LoadConfig(kube.Selection{File: file, Context: "lab", Namespace: "ns"}, os.Getenv)
	if err != nil {
		t.Fatal(err)
	}
	if target, err = Pin(c, nil, prompts); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(target.Close)
	return target, file
}

func plugin(script string) string {
	return fmt.Sprintf(`{exec: {apiVersion: client.authentication.k8s.io/v1beta1, provideClusterInfo: true, command: sh, args: [-c, %q]}}`, script)
}

func jwt(expires time.Time) string {
	return "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp": %d}`, expires.Unix())) + ".x"
}

func oidc(issuer, token string) string {
	return fmt.Sprintf("{auth-provider: {name: oidc, config: {client-id: x, idp-issuer-url: %q, id-token: %s, refresh-token: first}}}", issuer, token)
}

func TestCredentialsReachServerButNotDisk(t *testing.T) {
	idToken := jwt(time.Now().Add(time.Hour))
	for user, token := range map[string]string{
		"{token: static-secret}":             "static-secret",
		oidc("https://127.0.0.1:1", idToken): idToken,
		plugin(`echo "$KUBERNETES_EXEC_INFO" | grep -q '"server":"https' && echo '{"status": {"token": "plugin-secret"}}'`): "plugin-secret",
	} {
		target, _ := pin(t, echoToken, user, io.Discard)
		if err := target.Verify(t.Context(), 0); err != nil || target.Record().NamespaceUID != token {
			t.Errorf("%s: the server received %q, %v", user, target.Record().NamespaceUID, err)
		}
		if text, err := os.ReadFile(target.Selection().File); err != nil || strings.Contains(string(text), token) {
			t.Errorf("%s: the private kubeconfig: %s, %v", user, text, err)
		}
	}
}

// An identity provider may accept a refresh token only once, so its successor must reach the user's file.
func TestOIDCRefreshIsSaved(t *testing.T) {
	fresh := jwt(time.Now().Add(time.Hour))
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"token_endpoint": "http://%s/token", "access_token": "a", "refresh_token": "second", "id_token": %q}`, r.Host, fresh)
	}))
	defer issuer.Close()
	target, file := pin(t, echoToken, oidc(issuer.URL, jwt(time.Now())), io.Discard)
	if err := target.Verify(t.Context(), 0); err != nil || target.Record().NamespaceUID != fresh {
		t.Fatalf("the server received %q, %v", target.Record().NamespaceUID, err)
	}
	if text, _ := os.ReadFile(file); !strings.Contains(string(text), "refresh-token: second") || !strings.Contains(string(text), "current-context: prod") {
		t.Errorf("the user's kubeconfig:\n%s", text)
	}
}

type writerFunc func([]byte)

func (f writerFunc) Write(b []byte) (int, error) { f(b); return len(b), nil }

func TestPromptIsShownAtOnce(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	seen := errors.New("the user saw the prompt")
	target, _ := pin(t, echoToken, plugin("echo enter code ABC >&2; exec sleep 40"), writerFunc(func([]byte) { cancel(seen) }))
	if err := target.Verify(ctx, 0); !errors.Is(err, seen) {
		t.Errorf("the plugin was not interrupted at its prompt: %v", err)
	}
}

// A child process gets cached credentials. When it needs new ones, the sign-in prompt appears in the
// process that pinned the target.
func TestOtherProcessesPromptHere(t *testing.T) {
	var prompts atomic.Int32
	target, _ := pin(t, echoToken, plugin(`echo sign in >&2; echo '{"status": {"token": "t"}}'`), writerFunc(func([]byte) { prompts.Add(1) }))
	if err := target.Verify(t.Context(), 0); err != nil {
		t.Fatal(err)
	}
	for _, want := range []int32{1, 2} { // obtain requests credentials on behalf of this process's parent
		c, err := obtain(filepath.Join(target.dir, socketFile), "", "", io.Discard)
		if err != nil || c.Token != "t" || prompts.Load() != want {
			t.Errorf("%+v, %v after %d prompts, want %d", c, err, prompts.Load(), want)
		}
	}
}

// A trial can still heal its faults after nines was killed, and then removes the private kubeconfig.
func TestAfterKill(t *testing.T) {
	target, _ := pin(t, echoToken, "{token: static}", io.Discard)
	getenv := environment(t, target)
	RemoveIfOrphaned(getenv)
	target.broker.listener.(interface{ SetUnlinkOnClose(bool) }).SetUnlinkOnClose(false)
	target.broker.close()
	if token, _, err := target.namespaceUID(t.Context()); token != "static" {
		t.Errorf("the server received %q, %v", token, err)
	}
	RemoveIfOrphaned(getenv)
	if _, err := target.Env(); err == nil {
		t.Error("the private kubeconfig is still there")
	}
}

func environment(t *testing.T, target *Target) func(string) string {
	env, err := target.Env()
	if err != nil {
		t.Fatal(err)
	}
	vars := make(map[string]string)
	for _, v := range env {
		name, value, _ := strings.Cut(v, "=")
		vars[name] = value
	}
	return func(name string) string { return vars[name] }
}

// The user's kubectl commands see the pinned target, even after the kubeconfig is edited. The test uses
// kube.LoadConfig, which merges the files in KUBECONFIG with the same code as kubectl.
func TestCommandsSeeTarget(t *testing.T) {
	target, file := pin(t, echoToken, "{token: t, as: viewer}", io.Discard)
	edited := `{current-context: prod, clusters: [{name: lab, cluster: {server: "https://127.0.0.1:1"}}],
  contexts: [{name: lab, context: {cluster: lab, namespace: other}}, {name: prod, context: {cluster: lab}}]}`
	if err := os.WriteFile(file, []byte(edited), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"", "lab"} {
		c, err := kube.LoadConfig(kube.Selection{Context: name}, environment(t, target))
		if err != nil || c.REST.Host != target.Record().Server || c.Namespace != "ns" || c.REST.Impersonate.UserName != "viewer" {
			t.Errorf("--context %q: %+v, %v", name, c, err)
		}
	}
	if c, err := kube.LoadConfig(kube.Selection{Context: "prod"}, environment(t, target)); err != nil || c.REST.Host != "https://127.0.0.1:1" {
		t.Errorf("an explicit other context: %+v, %v", c, err)
	}
}

func TestExpectComparesCertificateAuthority(t *testing.T) {
	target, _ := pin(t, echoToken, "{}", io.Discard)
	was := target.Record()
	was.CASHA256 = "another"
	golden.Open(t).Error(t, "another authority", target.Expect(was))
}

func TestUnreadableNamespace(t *testing.T) {
	target, _ := pin(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }, "{}", io.Discard)
	if err := target.Verify(t.Context(), 0); err != nil {
		t.Errorf("a user who may not read the namespace: %v", err)
	}
	was := target.Record()
	was.NamespaceUID = "known"
	golden.Open(t).Error(t, "readable when the run began", errors.Join(target.Expect(was), target.Verify(t.Context(), 0)))
}
