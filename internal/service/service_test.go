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

	"nines/bench"
	"nines/internal/service"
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
	c, err := service.New("it", a).Dial(ctx, "it", 1)
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Do(ctx, new(bench.Op))
	return err
}

func expect(t *testing.T, what string, err error, want string, outcome bench.Outcome) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) || bench.OutcomeOf(err) != outcome {
		t.Errorf("%s: %v, which is %v; want %q, %v", what, err, bench.OutcomeOf(err), want, outcome)
	}
}

func TestHTTP(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/sick":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/away":
			http.Redirect(w, r, "/sick", http.StatusFound)
		case "/slow":
			<-r.Context().Done()
		default:
			fmt.Fprint(w, "well ", r.Header.Get("Authorization"))
		}
	}))
	defer s.Close()
	for _, c := range []struct {
		h       service.HTTP
		want    string
		outcome bench.Outcome
	}{
		{service.HTTP{URL: s.URL}, "", bench.OK},
		{service.HTTP{URL: s.URL, Authorization: "Bearer x", Body: "well Bearer x"}, "", bench.OK},
		{service.HTTP{URL: s.URL, Body: "sick"}, "unexpected body", bench.Rejected},
		{service.HTTP{URL: s.URL + "/sick"}, "status 503", bench.Rejected},
		{service.HTTP{URL: s.URL + "/sick", Status: 503}, "", bench.OK},
		{service.HTTP{URL: s.URL + "/away"}, "", bench.OK}, // the redirect is not followed
		{service.HTTP{URL: s.URL + "/slow"}, "deadline", bench.Unknown},
	} {
		if err := c.h.Open(); err != nil {
			t.Fatal(err)
		}
		timeout := time.Minute
		if c.outcome == bench.Unknown {
			timeout = short
		}
		expect(t, c.h.URL, probeWithin(t, &c.h, timeout), c.want, c.outcome)
		if err := c.h.Close(); err != nil {
			t.Error(err)
		}
	}
	s.Close()
	h := service.HTTP{URL: s.URL}
	if err := errors.Join(h.Open(), h.Close()); err != nil {
		t.Fatal(err)
	}
	expect(t, "a server that is gone", probe(t, &h), "connection refused", bench.Rejected)
}

func TestWrongHTTP(t *testing.T) {
	for _, address := range []string{"http://me:secret@127.0.0.1", "127.0.0.1:80", "ftp://127.0.0.1", "http://me:%s@x", "http://"} {
		if err := (&service.HTTP{URL: address}).Open(); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", address, err)
		}
	}
}

func TestTCP(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	at := service.TCP{Address: l.Addr().String()}
	if err := at.Open(); err != nil {
		t.Error(err)
	}
	expect(t, "a port that listens", probe(t, at), "", bench.OK)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	expect(t, "one that does not", probe(t, at), "connection refused", bench.Rejected)
	if err := (service.TCP{Address: "localhost"}).Open(); err == nil {
		t.Error("an address without a port will do")
	}
}

func TestExec(t *testing.T) {
	expect(t, "true", probe(t, service.Exec{Argv: []string{"true"}}), "", bench.OK)
	expect(t, "a command that fails", probe(t, service.Exec{Argv: []string{"sh", "-c", "echo trying; echo no >&2; exit 2"}}), "exit code 2: no", bench.Rejected)
	expect(t, "one that hangs", probeWithin(t, service.Exec{Argv: []string{"sleep", "600"}}, short), "deadline", bench.Unknown)
}
