package httppool

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A server responds over HTTP/2 with the client's address, except for the path /hang.
type server struct {
	*httptest.Server
	hanging, closed chan string // the addresses of clients
}

func newServer(t *testing.T) *server {
	s := &server{hanging: make(chan string, 10), closed: make(chan string, 10)}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if q.URL.Path == "/hang" {
			s.hanging <- q.RemoteAddr
			<-q.Context().Done()
			return
		}
		_, _ = w.Write([]byte(q.RemoteAddr))
	}))
	s.Config.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateClosed {
			s.closed <- c.RemoteAddr().String()
		}
	}
	s.EnableHTTP2 = true
	s.StartTLS()
	t.Cleanup(s.Close)
	return s
}

func (s *server) newPool(t *testing.T) *Pool {
	cfg := &tls.Config{RootCAs: x509.NewCertPool()}
	cfg.RootCAs.AddCert(s.Certificate())
	p := New(Config{TLS: cfg})
	t.Cleanup(p.Close)
	return p
}

// connection returns the address of the connection that a request uses.
func (s *server) connection(t *testing.T, p *Pool) string {
	t.Helper()
	q, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL, nil)
	r, body, err := p.Do(q, 100)
	if err != nil || r.ProtoMajor != 2 {
		t.Fatalf("got %v and %v, want a response over HTTP/2", r, err)
	}
	return string(body)
}

// hang sends a request that gets no response. The function that it returns cancels the request.
func (s *server) hang(t *testing.T, p *Pool) (cancelRequest func()) {
	ctx, cancel := context.WithCancel(t.Context())
	q, _ := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+"/hang", nil)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if _, _, err := p.Do(q, 100); ctx.Err() == nil {
			t.Errorf("the request ended with %v before it was canceled", err)
		}
	}()
	<-s.hanging
	return func() { cancel(); <-ended }
}

func (s *server) wantClosed(t *testing.T, address string) {
	t.Helper()
	select {
	case got := <-s.closed:
		if got != address {
			t.Errorf("%s was closed, want %s", got, address)
		}
	case <-time.After(20 * time.Second): // shorter than the idle timeout
		t.Errorf("%s is still open", address)
	}
}

func TestPoolsShareNoConnection(t *testing.T) {
	s := newServer(t)
	p := s.newPool(t)
	first := s.connection(t, p)
	if again, other := s.connection(t, p), s.connection(t, s.newPool(t)); again != first || other == first {
		t.Errorf("the connections are %s and %s, and %s in another pool; want one for each pool", first, again, other)
	}
	p.Close()
	s.wantClosed(t, first)
}

func TestSilentConnectionIsRetired(t *testing.T) {
	s := newServer(t)
	p := s.newPool(t)
	first := s.connection(t, p)
	cancelRequest := s.hang(t, p)
	s.connection(t, p)
	if cancelRequest(); s.connection(t, p) != first {
		t.Fatal("the connection was retired, although it responded to another request")
	}
	cancelRequest, cancelLast := s.hang(t, p), s.hang(t, p)
	if cancelRequest(); s.connection(t, p) == first {
		t.Error("the silent connection is still used")
	}
	cancelLast()
	s.wantClosed(t, first)
}
