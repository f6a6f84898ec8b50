package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/cmd/nines/internal/clitest"
)

// A laggingStore has no leader. A write is visible at once on its own node, and later on the others.
type laggingStore struct {
	mu      sync.Mutex
	values  map[string]laggingValue
	writes  int
	dropped int
}

type laggingValue struct {
	data    []byte
	node    string
	visible time.Time
}

func (s *laggingStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	data, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch v, ok := s.values[r.URL.Path]; {
	case r.Method == http.MethodDelete:
		delete(s.values, r.URL.Path)
	case r.Method == http.MethodPut:
		if s.writes++; s.writes == 10 {
			s.dropped++
			return
		}
		s.values[r.URL.Path] = laggingValue{data, r.Host, time.Now().Add(1500 * time.Millisecond)}
	case ok && (v.node == r.Host || time.Now().After(v.visible)):
		_, _ = w.Write(v.data)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func TestWatchWaitsForLaggingReplicas(t *testing.T) {
	clitest.Slow(t)
	store := &laggingStore{values: make(map[string]laggingValue)}
	var endpoints []string
	for range 3 {
		node := httptest.NewServer(store)
		defer node.Close()
		endpoints = append(endpoints, node.Listener.Addr().String())
	}
	file, dir := filepath.Join(t.TempDir(), "store.yaml"), filepath.Join(t.TempDir(), "run")
	const system = `{format: 1, name: store, leader: none, client: {protocol: http, port: 80,
  read: {get: "/{{.Key}}", absent: 404}, write: {put: "/{{.Key}}", body: "{{.Value}}"}, delete: {delete: "/{{.Key}}"}}}`
	if err := os.WriteFile(file, []byte(system), 0o600); err != nil {
		t.Fatal(err)
	}
	out, errs, _ := nines(t, "watch", file, "--endpoints", strings.Join(endpoints, ","), "--lost", "--for", "2s", "--out", dir)
	store.mu.Lock()
	defer store.mu.Unlock()
	// On a busy machine, a status request may time out. The count is then a bound.
	if w := readWatch(t, dir).Writes; w.Lost > store.dropped || w.Lost+w.Unread < store.dropped {
		t.Errorf("got %+v, want %d lost:\n%s%s", w, store.dropped, out, errs)
	}
}
