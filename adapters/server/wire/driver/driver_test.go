package driver

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// shortLimits starts a control early. The limits at which a driver fails exceed the stalls of a busy machine.
func shortLimits() limits {
	return limits{
		init: time.Minute, suspect: 300 * time.Millisecond, healthy: 2 * time.Second, afterOutage: 5 * time.Second,
		always: 2 * time.Minute, atEnd: 10 * time.Second,
	}
}

// load sends a read and a write every 20 ms, through the load engine.
func load(ctx context.Context, c *Client, d time.Duration) error {
	stream := func(op bench.Op) bench.Open {
		return bench.Open{Class: bench.Main, Arrivals: bench.Constant(50, 0, d), Source: repeat(op), Picker: bench.Pinned(0), MaxInFlight: 100}
	}
	_, err := bench.Run(ctx, bench.Config{
		Cluster: oneNode{c}, Base: time.Now(), Abandon: 500 * time.Millisecond, Recorder: discard{},
		Open: []bench.Open{stream(bench.Op{Kind: bench.Read}), stream(bench.Op{Kind: bench.Write, Arg: 1, Size: 8})},
	})
	return err
}

type repeat bench.Op

func (r repeat) Next(op *bench.Op) bool {
	*op = bench.Op(r)
	return true
}

type discard struct{}

func (discard) Record([]bench.Sample) error { return nil }

type oneNode struct{ *Client }

func (oneNode) Nodes() []string { return []string{"n1"} }

func (c oneNode) Dial(ctx context.Context, _ string, session uint64) (bench.Client, error) {
	return c.Client.Dial(ctx, node(), "nines/test/", session)
}

func TestABrokenDriverStopsTheLoad(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	for mode, want := range map[string]struct {
		quotes string // what the driver did, which the error repeats
		hangs  bool   // a second copy of the driver works, and so proves the hang
	}{
		"exits":                        {quotes: "exit status 3"},
		"prints garbage":               {quotes: "`connected to the database`"},
		"prints an endless line":       {quotes: "16 MiB"},
		"closes its output":            {},
		"stops reading":                {hangs: true},
		"ignores writes":               {hangs: true},
		"ignores writes in every copy": {},
	} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			c := newFake(t, mode)
			c.limits = shortLimits()
			if mode == "ignores writes in every copy" {
				c.limits.always = 3 * time.Second
			}
			if !want.hangs {
				c.limits.healthy, c.limits.afterOutage = time.Minute, time.Minute
			}
			errs := []error{load(t.Context(), c, 2*time.Minute), c.Close()}
			for _, err := range errs {
				if !errors.Is(err, bench.ErrFatal) || !strings.Contains(err.Error(), want.quotes) || !strings.HasSuffix(err.Error(), "last words") || len(err.Error()) > 1000 {
					t.Fatalf("got %v, want a short fatal error with %q and the last output", err, want.quotes)
				}
				if results.FailureOf(err) != results.ClientFailed {
					t.Errorf("%q lacks the text by which the analysis recognizes a failed client", err)
				}
			}
			text := strings.ReplaceAll(errs[1].Error(), c.config.Driver[0], "DRIVER")
			if mode == "stops reading" { // the oldest request without a response may be of either kind
				text = regexp.MustCompile(`\b(read|write)\b`).ReplaceAllString(text, "REQUEST")
			}
			messages.Check(t, mode, golden.Words(text))
		})
	}
}

func TestADriverThatWaitsForTheSystemDoesNotHang(t *testing.T) {
	t.Parallel()
	c := newFake(t, "waits")
	c.limits = shortLimits()
	outage := filepath.Join(c.config.Dir, "outage")
	if err := os.WriteFile(outage, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(3*time.Second, func() { os.Remove(outage) }).Stop()
	if err := errors.Join(load(t.Context(), c, 4*time.Second), c.Close()); err != nil {
		t.Error(err)
	}
}

func TestADriverThatLosesOneRequestDoesNotHang(t *testing.T) {
	t.Parallel()
	c := newFake(t, "loses one request")
	c.limits = shortLimits()
	s, err := c.Dial(t.Context(), node(), "nines/test/", 1)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 3 {
		lost, timeout := i == 2, time.Minute
		if lost {
			timeout = 2 * c.limits.healthy // long enough to be taken for a hang
		}
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		_, err := s.Do(ctx, &bench.Op{Kind: bench.Write, Arg: 1})
		cancel()
		if lost != errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("write %d: got %v, want a timeout only for write 2", i, err)
		}
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
}

func TestAMissingDriverIsFatal(t *testing.T) {
	c := newClient(t, wire.Config{Driver: []string{"./no-such-driver"}})
	if err := c.Ping(t.Context(), node()); !errors.Is(err, bench.ErrFatal) || !strings.Contains(err.Error(), "no-such-driver") {
		t.Errorf("got %v, want a fatal error that names the command", err)
	}
}

func TestInitDescribesTheCluster(t *testing.T) {
	c := newClient(t, wire.Config{Driver: []string{"x"}, Port: 7, User: "u", Settings: map[string]string{"w": "1"}})
	c.nodes = []host.Place{node(), {Name: "n2", Client: "127.0.0.2:8"}}
	const want = `,"addresses":{"n1":"127.0.0.1:7","n2":"127.0.0.2:8"},"database":"","node_id":"n1","node_ids":["n1","n2"],` +
		`"options":{},"password":"","settings":{"w":"1"},"user":"u"`
	if got := string(c.initFields(node())); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// Probe keys start at 2^62, where a float64 cannot distinguish adjacent integers.
func TestKeysAndValuesAreStrings(t *testing.T) {
	c := newCodec(`a"b/`, nil)
	var key string
	if err := json.Unmarshal(c.AppendKey(nil, 1<<62+1), &key); err != nil || key != `a"b/4000000000000001` {
		t.Errorf("key %q, %v", key, err)
	}
	value := c.AppendValue(nil, 1<<63+1, 100)
	if id, err := c.ParseValue(value); id != 1<<63+1 || err != nil || len(value) != 102 {
		t.Errorf("%s is parsed as %d, %v", value, id, err)
	}
	if id, err := c.ParseValue([]byte(`"b'0000000000000001'"`)); err == nil {
		t.Errorf("a changed value is parsed as %d", id)
	}
}

func TestKeysOfShards(t *testing.T) {
	c := newCodec("nines/X/", func(key uint64) string { return []string{"{a}", "{b}"}[key%2] })
	if got, want := string(c.AppendKey(nil, 11)), `"{b}nines/X/000000000000000b"`; got != want {
		t.Errorf("key %s, want %s", got, want)
	}
}
