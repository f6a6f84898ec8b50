package cmd

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// A mockCluster is an API server with one existing pod, etcd-0. It runs no commands.
type mockCluster struct {
	*httptest.Server

	mu       sync.Mutex
	uid      string   // the UID returned for every namespace
	podIP    string   // if empty, creating objects is refused, so trials fail at once
	onCreate func()   // called, with the lock held, when a trial creates its Job
	volume   string   // the kind of the pod's volume
	requests []string // METHOD PATH
}

const mockToken = "token-that-must-stay-secret"

func newMockCluster(t *testing.T, uid string) *mockCluster {
	m := &mockCluster{uid: uid, volume: "persistentVolumeClaim"}
	m.Server = httptest.NewTLSServer(m)
	t.Cleanup(m.Close)
	return m
}

func (m *mockCluster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if m.respond(w, r) && r.URL.Query().Has("watch") {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}
}

func (m *mockCluster) respond(w http.ResponseWriter, r *http.Request) (ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	method := r.Method
	if r.URL.Query().Has("dryRun") || strings.HasSuffix(r.URL.Path, "accessreviews") {
		method = "CHECK"
	}
	m.requests = append(m.requests, method+" "+r.URL.Path)
	ip := m.podIP
	if ip == "" {
		ip = "127.0.0.1"
	}
	pod := fmt.Sprintf(`{"metadata": {"name": "etcd-0", "uid": "1", "labels": {"role": "master"}, "ownerReferences": [{"kind": "StatefulSet", "name": "etcd", "controller": true}]},
		"spec": {"containers": [{"name": "etcd"}], "volumes": [{"name": "data", %q: {}}]}, "status": {"podIP": %q, "containerStatuses": [{"ready": true, "state": {"running": {}}}]}}`, m.volume, ip)
	if method == http.MethodPost && path.Base(r.URL.Path) == "jobs" && m.onCreate != nil {
		m.onCreate()
	}
	switch {
	case r.Header.Get("Authorization") != "Bearer "+mockToken || r.Header.Get("Impersonate-User") != "viewer":
		w.WriteHeader(http.StatusUnauthorized)
		return false
	case path.Dir(r.URL.Path) == "/api/v1/namespaces":
		fmt.Fprintf(w, `{"metadata": {"uid": %q}}`, m.uid)
	case path.Base(r.URL.Path) == "pods" && r.URL.Query().Has("watch"):
		if r.URL.Query().Get("labelSelector") == "app=etcd" {
			fmt.Fprintf(w, `{"type": "ADDED", "object": %s}`, pod)
		}
	case path.Base(r.URL.Path) == "pods":
		fmt.Fprintf(w, `{"items": [%s]}`, pod)
	case path.Base(r.URL.Path) == "poddisruptionbudgets":
		fmt.Fprint(w, "{}")
	case strings.Contains(r.URL.Path, "/jobs") && (method != http.MethodPost || m.podIP != ""):
		fmt.Fprint(w, "{}")
	default:
		w.WriteHeader(http.StatusForbidden)
		return false
	}
	return true
}

// seen returns the requests so far that begin with prefix.
func (m *mockCluster) seen(prefix string) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(m.requests), func(r string) bool { return !strings.HasPrefix(r, prefix) })
}

func (m *mockCluster) change(do func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	do()
}

// twoClusters are the contexts lab and prod of one kubeconfig.
type twoClusters struct {
	t         *testing.T
	lab, prod *mockCluster
	file      string
	user      string
}

func newTwoClusters(t *testing.T, current string) *twoClusters {
	c := &twoClusters{t: t, lab: newMockCluster(t, "uid-lab"), prod: newMockCluster(t, "uid-prod"), file: filepath.Join(t.TempDir(), "config"), user: "token: " + mockToken}
	c.write(current, c.lab)
	return c
}

// write writes the kubeconfig, in which the context lab names the given server.
func (c *twoClusters) write(current string, lab *mockCluster) {
	ca, _ := json.Marshal(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lab.Certificate().Raw})) // json.Marshal encodes the bytes in base64
	text := fmt.Sprintf(`
current-context: %s
contexts: [{name: lab, context: {cluster: lab, user: u}}, {name: prod, context: {cluster: prod, user: u}}]
clusters: [{name: lab, cluster: {server: %q, certificate-authority-data: %[4]s}}, {name: prod, cluster: {server: %[3]q, certificate-authority-data: %[4]s}}]
users: [{name: u, user: {as: viewer, %s}}]
`, current, lab.URL, c.prod.URL, ca, c.user)
	if err := os.WriteFile(c.file, []byte(text), 0o600); err != nil {
		c.t.Error(err)
	}
}

// run is the command line of a run against the existing pod.
func (c *twoClusters) run(out, fault string, flags ...string) []string {
	file := filepath.Join(c.t.TempDir(), "s.yaml")
	text := fmt.Sprintf("{name: s, systems: [etcd], nodes: 1, warmup: 0s, duration: 2s, faults: [{at: 500ms, for: 500ms, fault: %q}]}", fault)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return append([]string{"run", file, "--selector", "app=etcd", "--kubeconfig", c.file, "--out", out}, flags...)
}

func (c *twoClusters) wantProdUntouched() {
	c.t.Helper()
	if got := c.prod.seen(""); len(got) > 0 {
		c.t.Errorf("prod received %q", got)
	}
}
