package driver

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

const examples = "../../../../docs/example/driver"

// fakeEtcd serves the calls of etcd's HTTP API that the examples use.
func fakeEtcd() *httptest.Server {
	var data sync.Map
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var pair struct{ Key, Value string }
		_ = json.NewDecoder(r.Body).Decode(&pair)
		response := map[string]any{}
		if r.URL.Path == "/v3/kv/put" {
			data.Store(pair.Key, pair.Value)
		} else if r.URL.Path == "/v3/kv/deleterange" {
			data.Delete(pair.Key)
		} else if value, ok := data.Load(pair.Key); ok {
			response["kvs"] = []any{map[string]any{"value": value}}
		}
		_ = json.NewEncoder(w).Encode(response)
	}))
}

func TestThePythonExample(t *testing.T) {
	t.Parallel()
	testExample(t, testenv.Program(t, "python3"), "driver.py")
}

func TestTheGoExample(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	binary := filepath.Join(t.TempDir(), "driver.exe")
	if out, err := exec.Command("go", "build", "-o", binary, examples).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	testExample(t, binary)
}

func testExample(t *testing.T, argv ...string) {
	etcd := fakeEtcd()
	defer etcd.Close()
	c := newClient(t, wire.Config{Driver: argv, Dir: examples, Existing: new(wire.Existing)})
	at := host.Place{Name: "n1", Client: etcd.Listener.Addr().String()}
	s, err := c.Dial(t.Context(), at, "nines/test/", 1)
	if err != nil {
		t.Fatal(err)
	}
	const key, value = 1<<62 + 1, 1<<63 + 1
	for _, step := range []struct {
		op   bench.Op
		want uint64
	}{
		{bench.Op{Kind: bench.Read, Key: key}, bench.IdleValue},
		{bench.Op{Kind: bench.Write, Key: key, Arg: value, Size: 100_000}, 0},
		{bench.Op{Kind: bench.Read, Key: key}, value},
		{bench.Op{Kind: bench.Read, Key: key + 1}, bench.IdleValue},
	} {
		if r, err := s.Do(t.Context(), &step.op); err != nil || r.Value != step.want {
			t.Errorf("%+v: got %d, %v; want %d", step.op, r.Value, err, step.want)
		}
	}
	if _, err := c.Clean(t.Context(), at, "nines/test/"); err != nil {
		t.Error(err)
	}
	if r, err := s.Do(t.Context(), &bench.Op{Kind: bench.Read, Key: key}); err != nil || r.Value != bench.IdleValue {
		t.Errorf("after the cleanup: read %d, %v", r.Value, err)
	}
	etcd.Close()
	if _, err := s.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 1}); bench.OutcomeOf(err) != bench.Unknown || errors.Is(err, bench.ErrFatal) {
		t.Errorf("a write while the system is down: %v, want an unknown outcome", err)
	}
	if _, err := s.Do(t.Context(), &bench.Op{Kind: bench.CAS, Arg: 1}); !errors.Is(err, bench.ErrFatal) ||
		results.FailureOf(err) != results.Unsupported || !strings.Contains(err.Error(), "cas") {
		t.Errorf("a cas: %v, want a fatal error", err)
	}
}
