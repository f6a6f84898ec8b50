package httpclient

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A store is a key-value server. A PUT with ?old= is a compare-and-swap.
type store struct {
	mu   sync.Mutex
	data map[string]string
}

func newStore() *store { return &store{data: map[string]string{"theirs": "1"}} }

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key, query := strings.TrimPrefix(r.URL.Path, "/"), r.URL.Query()
	body, _ := io.ReadAll(r.Body)
	value, exists := s.data[key]
	switch {
	case r.Method == http.MethodPut && query.Has("old") && query.Get("old") != value:
		w.WriteHeader(http.StatusPreconditionFailed)
	case r.Method == http.MethodPut:
		s.data[key] = string(body)
	case r.Method == http.MethodDelete && query.Has("recurse"):
		for name := range s.data {
			if strings.HasPrefix(name, key) {
				delete(s.data, name)
			}
		}
	case !exists:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodDelete:
		delete(s.data, key)
	default:
		fmt.Fprintln(w, value)
	}
}

func storeConfig() wire.Config {
	return wire.Config{
		Read:  &wire.Request{Method: "GET", Path: "/{{.Key}}", Absent: &wire.Response{Status: 404}},
		Write: &wire.Request{Method: "PUT", Path: "/{{.Key}}", Body: "{{.Value}}"},
		CAS:   &wire.Request{Method: "PUT", Path: "/{{.Key}}?old={{.Expected}}", Body: "{{.Value}}", Conflict: &wire.Response{Status: 412}},
	}
}

func serve(t *testing.T, h http.HandlerFunc) host.Place {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return host.Place{Name: "n", Client: s.Listener.Addr().String()}
}

const testKeys = "nines/a b,c=(d)/"

func open(t *testing.T, cfg wire.Config, nodes ...host.Place) (*Client, func(bench.Op) (uint64, error)) {
	t.Helper()
	c, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	c.AllowRedirects(nodes)
	s, _ := c.Dial(t.Context(), nodes[0], testKeys, 1)
	return c, func(op bench.Op) (uint64, error) {
		r, err := s.Do(t.Context(), &op)
		return r.Value, err
	}
}

func TestOperationsThroughARedirect(t *testing.T) {
	leader := serve(t, newStore().ServeHTTP)
	follower := serve(t, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://"+leader.Client+r.URL.RequestURI(), http.StatusMovedPermanently)
	})
	_, do := open(t, storeConfig(), follower, leader)
	const large = 1<<63 + 1
	for i, step := range []struct {
		op   bench.Op
		want uint64
	}{
		{bench.Op{Kind: bench.Read}, 0},
		{bench.Op{Kind: bench.CAS, Expect: 5, Arg: 1}, 0},
		{bench.Op{Kind: bench.CAS, Arg: 2}, 0},
		{bench.Op{Kind: bench.CAS, Expect: 2, Arg: 3}, 2},
		{bench.Op{Kind: bench.CAS, Expect: 2, Arg: 4}, 3},
		{bench.Op{Kind: bench.Write, Arg: large}, 0},
		{bench.Op{Kind: bench.Read}, large},
	} {
		step.op.Size = 30
		if got, err := do(step.op); err != nil || got != step.want {
			t.Errorf("step %d: %d, %v; want %d", i, got, err, step.want)
		}
	}
}

func TestRedirectsThatAreNotFollowed(t *testing.T) {
	other := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("the write was sent again") })
	for status, known := range map[int]bool{307: false, 302: true, 303: true} {
		nodes := []host.Place{serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "http://"+other.Client, status) })}
		if known {
			nodes = append(nodes, other)
		}
		_, do := open(t, storeConfig(), nodes...)
		if _, err := do(bench.Op{Kind: bench.Write, Arg: 1}); err == nil || errors.Is(err, bench.ErrRejected) {
			t.Errorf("status %d: %v, want an unknown outcome", status, err)
		}
	}
	_, do := open(t, storeConfig(), serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/?madeup", http.StatusFound) }))
	if _, err := do(bench.Op{Kind: bench.Read}); err == nil || strings.Contains(err.Error(), "madeup") {
		t.Errorf("a loop: %v, want an error without the target", err)
	}
}

func TestOutcomeOfAWrite(t *testing.T) {
	cfg := storeConfig()
	cfg.Write.Match, cfg.Rejected = "^true", []wire.Response{{Status: 429}, {Status: 500, Match: "no leader"}}
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{200, "true", "ok"}, {200, "false", "unknown"}, {429, "", "rejected"}, {500, "no leader", "rejected"},
		{500, "leadership lost", "unknown"}, {503, "no leader", "unknown"}, {404, "true", "unknown"},
	} {
		_, do := open(t, cfg, serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		_, err := do(bench.Op{Kind: bench.Write, Arg: 1})
		if (err == nil) != (c.want == "ok") || errors.Is(err, bench.ErrRejected) != (c.want == "rejected") {
			t.Errorf("%d %q: %v, want %s", c.status, c.body, err, c.want)
		}
	}
	closed := httptest.NewServer(nil)
	closed.Close()
	_, do := open(t, cfg, host.Place{Client: closed.Listener.Addr().String()})
	if _, err := do(bench.Op{Kind: bench.Write, Arg: 1}); !errors.Is(err, bench.ErrRejected) {
		t.Errorf("connection refused: %v, want a rejection", err)
	}
}

func TestAWriteIsNotSentTwice(t *testing.T) {
	for _, write := range []*wire.Request{
		{Method: "GET", Path: "/set/{{.Key}}/{{.Value}}"},
		{Method: "POST", Path: "/{{.Key}}", Body: "{{.Value}}", Headers: map[string]string{"idempotency-key": "1"}},
	} {
		var requests atomic.Int32
		cfg := storeConfig()
		cfg.Write = write
		_, do := open(t, cfg, serve(t, func(_ http.ResponseWriter, r *http.Request) {
			if r.TransferEncoding != nil {
				t.Errorf("%s has a chunked body", r.Method)
			}
			if requests.Add(1) == 2 { // abort the second request, which reuses the connection
				panic(http.ErrAbortHandler)
			}
		}))
		_, first := do(bench.Op{Kind: bench.Write, Arg: 1})
		_, second := do(bench.Op{Kind: bench.Write, Arg: 2})
		if first != nil || second == nil || errors.Is(second, bench.ErrRejected) || requests.Load() != 2 {
			t.Errorf("%s: %v, then %v, in %d requests; want success, then an unknown outcome, in 2", write.Method, first, second, requests.Load())
		}
	}
}

func TestValueOfARead(t *testing.T) {
	const failed = 99
	noKVs := &wire.Response{Status: 200, Unless: `"kvs"`}
	for _, c := range []struct {
		read wire.Request
		body string
		want uint64
	}{
		{wire.Request{}, `"v17xx"`, 17},
		{wire.Request{}, ``, failed},
		{wire.Request{}, `{"value":"v17"}`, failed},
		{wire.Request{Match: `value=(\w+)`}, `key=v1 value=v17x`, 17},
		{wire.Request{JSON: "kvs.0.value", Absent: noKVs}, `{"kvs":[{"value":"djE3eA=="}]}`, 17},
		{wire.Request{JSON: "kvs.0.value", Absent: noKVs}, `{"header":{}}`, 0},
		{wire.Request{JSON: "kvs.0.value"}, `{"error":"no leader"}`, failed},
		{wire.Request{JSON: "1"}, `["v17"]`, failed},
	} {
		cfg := storeConfig()
		c.read.Method, c.read.Path, cfg.Read = "GET", "/{{.Key}}", &c.read
		_, do := open(t, cfg, serve(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, c.body) }))
		got, err := do(bench.Op{Kind: bench.Read})
		if err != nil {
			got = failed
		}
		if got != c.want {
			t.Errorf("%s: %d, %v; want %d", c.body, got, err, c.want)
		}
	}
}

func TestClean(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		delete *wire.Request
		cleans bool
	}{
		"by key":       {&wire.Request{Method: "DELETE", Path: "/{{.Key}}"}, true},
		"by prefix":    {&wire.Request{Method: "DELETE", Path: "/{{.Prefix}}?recurse"}, true},
		"a wrong path": {&wire.Request{Method: "DELETE", Path: "/wrong/{{.Key}}"}, false},
		"no request":   {nil, false},
	} {
		s, cfg := newStore(), storeConfig()
		cfg.Delete, cfg.Existing = c.delete, &wire.Existing{Getenv: func(string) string { return "" }}
		at := serve(t, s.ServeHTTP)
		client, do := open(t, cfg, at)
		for key := range uint64(20) {
			if _, err := do(bench.Op{Kind: bench.Write, Key: key, Arg: 1}); err != nil {
				t.Fatal(err)
			}
		}
		_, err := client.Clean(t.Context(), at, testKeys)
		if (err == nil) != c.cleans || (len(s.data) == 1) != c.cleans || s.data["theirs"] == "" {
			t.Errorf("%s: %v, and %d keys remain", name, err, len(s.data))
		}
		if err != nil {
			messages.Check(t, name, regexp.MustCompile(`[0-9a-f]{16}`).ReplaceAllString(err.Error(), "KEY"))
		}
	}
}

func TestInvalidConfigurations(t *testing.T) {
	messages := golden.Open(t)
	for name, change := range map[string]func(*wire.Config){
		"no write":                 func(c *wire.Config) { c.Write = nil },
		"a write without a key":    func(c *wire.Config) { c.Write.Path = "/config" },
		"a write without a value":  func(c *wire.Config) { c.Write.Body = "1" },
		"a delete of everything":   func(c *wire.Config) { c.Delete = &wire.Request{Method: "DELETE", Path: "/?recurse"} },
		"a URL":                    func(c *wire.Config) { c.Read.Path = "http://127.0.0.1/{{.Key}}" },
		"a cas without a conflict": func(c *wire.Config) { c.CAS.Conflict = nil },
		"an empty rejection":       func(c *wire.Config) { c.Rejected = []wire.Response{{}} },
		"an unknown option":        func(c *wire.Config) { c.Options = map[string]string{"ssl": "true"} },
	} {
		cfg := storeConfig()
		change(&cfg)
		_, err := New(cfg)
		messages.Error(t, name, err)
	}
}

// A damaged value is a result that the checks must see. Other text may be a proxy's, so it is an error.
func TestDamagedValue(t *testing.T) {
	for text, want := range map[string]uint64{"v17xxx": 17, "v17xxAx": bench.CorruptValue, "<html>": 0, "v1 is deprecated": 0} {
		if id, ok := decodeValue(text); id != want || ok != (want != 0) {
			t.Errorf("%q reads as %d, %v, want %d", text, id, ok, want)
		}
	}
}

func FuzzValue(f *testing.F) {
	f.Add([]byte(`{"kvs":[{"value":"djE3eA=="}]}`), "kvs.0.value")
	f.Add([]byte("v17xx\n"), "")
	f.Fuzz(func(t *testing.T, body []byte, path string) {
		id, err := (&request{jsonPath: path}).value(&response{body: body})
		if again, ok := decodeValue(encodeValue(id, 40)); err == nil && (!ok || again != id) {
			t.Errorf("read %d, which does not survive encoding", id)
		}
	})
}
