package service_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/existing/service"
	"nines/bench"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// probe sends one probe through the load engine's client interface. Its timeout allows for a busy machine.
func probe(t *testing.T, a service.Prober) error {
	t.Helper()
	return probeWithin(t, a, time.Minute)
}

// short is the timeout of a probe that gets no response.
const short = 300 * time.Millisecond

func probeWithin(t *testing.T, a service.Prober, timeout time.Duration) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	var cluster service.Cluster
	cluster.Add("it", a)
	c, err := cluster.Dial(ctx, "it", 1)
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Do(ctx, new(bench.Op))
	return err
}

func expect(t *testing.T, messages *golden.Messages, what string, err error, outcome bench.Outcome) {
	t.Helper()
	if got := bench.OutcomeOf(err); got != outcome || outcome == bench.Unknown && !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%s: %v, which is %v; want %v", what, err, got, outcome)
	}
	if outcome == bench.Rejected {
		messages.Error(t, what, err)
	}
}

func TestHTTP(t *testing.T) {
	messages := golden.Open(t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/sick":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/away":
			http.Redirect(w, r, "/sick", http.StatusFound)
		case "/unchanged":
			w.WriteHeader(http.StatusNotModified)
		case "/slow":
			<-r.Context().Done()
		default:
			fmt.Fprint(w, "well ", r.Header.Get("Authorization"))
		}
	}))
	defer s.Close()
	for _, c := range []struct {
		h       service.HTTP
		outcome bench.Outcome
	}{
		{service.HTTP{URL: s.URL}, bench.OK},
		{service.HTTP{URL: s.URL, Authorization: "Bearer x", Body: "well Bearer x"}, bench.OK},
		{service.HTTP{URL: s.URL, Body: "sick"}, bench.Rejected},
		{service.HTTP{URL: s.URL + "/sick"}, bench.Rejected},
		{service.HTTP{URL: s.URL + "/sick", Status: 503}, bench.OK},
		{service.HTTP{URL: s.URL + "/away"}, bench.Rejected},
		{service.HTTP{URL: s.URL + "/away?asked", Status: 302}, bench.OK}, // the redirect is not followed
		{service.HTTP{URL: s.URL + "/unchanged"}, bench.OK},
		{service.HTTP{URL: s.URL + "/slow"}, bench.Unknown},
	} {
		if err := c.h.Open(); err != nil {
			t.Fatal(err)
		}
		timeout := time.Minute
		if c.outcome == bench.Unknown {
			timeout = short
		}
		expect(t, messages, c.h.URL, probeWithin(t, &c.h, timeout), c.outcome)
		if err := c.h.Close(); err != nil {
			t.Error(err)
		}
	}
	s.Close()
	h := service.HTTP{URL: s.URL}
	if err := errors.Join(h.Open(), h.Close()); err != nil {
		t.Fatal(err)
	}
	expect(t, messages, "a server that is gone", probe(t, &h), bench.Rejected)
}

func TestWrongHTTP(t *testing.T) {
	for _, address := range []string{"http://me:secret@127.0.0.1", "127.0.0.1:80", "ftp://127.0.0.1", "http://me:%s@x", "http://"} {
		if err := (&service.HTTP{URL: address}).Open(); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", address, err)
		}
	}
}

func TestTCP(t *testing.T) {
	messages := golden.Open(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	at := service.TCP{Address: l.Addr().String()}
	if err := at.Open(); err != nil {
		t.Error(err)
	}
	expect(t, messages, "a port that listens", probe(t, at), bench.OK)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	expect(t, messages, "one that does not", probe(t, at), bench.Rejected)
	if err := (service.TCP{Address: "localhost"}).Open(); err == nil {
		t.Error("an address without a port will do")
	}
}

func TestExec(t *testing.T) {
	messages := golden.Open(t)
	expect(t, messages, "true", probe(t, service.Exec{Argv: []string{"true"}}), bench.OK)
	expect(t, messages, "a command that fails", probe(t, service.Exec{Argv: []string{"sh", "-c", "echo trying; echo no >&2; exit 2"}}), bench.Rejected)
	expect(t, messages, "one that hangs", probeWithin(t, service.Exec{Argv: []string{"sleep", "600"}}, short), bench.Unknown)
}
