package cmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/internal/sleep"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// storeFlaws say how a [flawedStore] behaves.
type storeFlaws struct {
	leaderless   bool
	refusesReads bool          // every other read of a key fails
	losesWrite   bool          // the third write is acknowledged and dropped
	checkTakes   time.Duration // the latency of the leader check
	lag          time.Duration // after which a write reaches the other nodes
	failsOver    bool          // at the third write the second node takes over, with all writes so far
}

// A flawedStore is an HTTP key-value store with three nodes.
type flawedStore struct {
	storeFlaws

	mu     sync.Mutex
	values map[string]*storedValue
	leader int
	writes int
}

type storedValue struct {
	data    []byte
	visible [3]time.Time
	refuse  [3]bool
}

func (s *flawedStore) serve(node int, w http.ResponseWriter, r *http.Request) {
	data, _ := io.ReadAll(r.Body)
	if r.URL.Path == "/role" {
		sleep.For(r.Context(), s.checkTakes)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch v := s.values[r.URL.Path]; {
	case r.URL.Path == "/role":
		fmt.Fprint(w, node == s.leader)
	case r.Method == http.MethodDelete:
		clear(s.values)
	case r.Method == http.MethodPut:
		s.write(node, r.URL.Path, data)
	case v == nil || time.Now().Before(v.visible[node]):
		w.WriteHeader(http.StatusNotFound)
	case v.refuse[node]:
		v.refuse[node] = false
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		v.refuse[node] = s.refusesReads
		_, _ = w.Write(v.data)
	}
}

func (s *flawedStore) write(node int, key string, data []byte) {
	s.writes++
	if s.writes == 3 && s.losesWrite {
		return
	}
	if s.writes == 3 && s.failsOver {
		s.leader = 1
		for _, v := range s.values {
			v.visible[1] = time.Time{}
		}
	}
	if !s.leaderless {
		node = s.leader
	}
	v := &storedValue{data: data}
	for i := range v.visible {
		if i != node {
			v.visible[i] = time.Now().Add(s.lag)
		}
		v.refuse[i] = s.refusesReads && s.writes > 3
	}
	s.values[key] = v
}

// startFlawedStore returns the system file and the endpoints of a new store.
func startFlawedStore(t *testing.T, flaws storeFlaws) (file, endpoints string) {
	s := &flawedStore{storeFlaws: flaws, values: make(map[string]*storedValue)}
	var addresses []string
	for i := range 3 {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.serve(i, w, r) }))
		t.Cleanup(node.Close)
		addresses = append(addresses, node.URL)
	}
	leader := `{get: /role, match: "true", interval: 2s}`
	if flaws.leaderless {
		leader = "none"
	}
	system := `{format: 1, name: store, leader: ` + leader + `, client: {protocol: http, read: {get: "/{{.Key}}", absent: 404},
  write: {put: "/{{.Key}}", body: "{{.Value}}"}, delete: {delete: "/{{.Prefix}}"}}}`
	file = filepath.Join(t.TempDir(), "store.yaml")
	if err := os.WriteFile(file, []byte(system), 0o600); err != nil {
		t.Fatal(err)
	}
	return file, strings.Join(addresses, ",")
}

func TestRunAndWatchGiveTheSameVerdicts(t *testing.T) {
	testenv.Slow(t)
	clitest.Slow(t)
	const slow = 700 * time.Millisecond
	for name, flaws := range map[string]storeFlaws{
		"healthy":       {},
		"refuses reads": {refusesReads: true},
		"loses a write": {losesWrite: true},
		"loses a write and has a slow leader check": {losesWrite: true, checkTakes: slow},
		"lagging followers":                         {lag: time.Hour},
		"fails over between two polls":              {failsOver: true, lag: time.Hour},
		"lags and loses a write without a leader":   {leaderless: true, lag: 1500 * time.Millisecond, losesWrite: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var run, watch storeVerdicts
			var both sync.WaitGroup
			both.Go(func() {
				t.Run("run", func(t *testing.T) {
					run = judgeStore(t, flaws, "run", "steady", "--duration", "1s", "--set", "warmup=0s", "--set", "probes.once=on", "--systems")
				})
			})
			t.Run("watch", func(t *testing.T) { watch = judgeStore(t, flaws, "watch", "--lost", "--for", "1s") })
			both.Wait()
			want := storeVerdicts{verdict: run.verdict}
			if flaws.losesWrite {
				want.lost = 1
				want.breached = true
			}
			if run != want || watch != want {
				t.Errorf("the run gives %+v and the watch %+v, want %+v", run, watch, want)
			}
		})
	}
}

type storeVerdicts struct {
	verdict        analysis.Verdict
	lost, unproven int
	breached       bool
}

// judgeStore runs a command, whose next argument is the system file, on a new store.
func judgeStore(t *testing.T, flaws storeFlaws, command ...string) storeVerdicts {
	file, endpoints := startFlawedStore(t, flaws)
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, append(command, file, "--endpoints", endpoints, "--threshold", "lost_writes = 0", "--out", dir)...)
	t.Log(out, errs)
	if code != exit.Breached {
		clitest.WantCompleted(t, dir, code, errs, "enough operations")
	}
	r := readWatch(t, dir)
	return storeVerdicts{r.Verdict, r.Writes.Lost, r.Writes.Unread, code == exit.Breached}
}
