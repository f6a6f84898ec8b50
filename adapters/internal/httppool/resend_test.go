package httppool

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A script serves HTTP/1.1. It calls act for each request that it has read, with their number so far.
type script struct {
	url             string
	requests, conns atomic.Int64
}

func serveScript(t *testing.T, act func(c *net.TCPConn, request int64)) *script {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	s := &script{url: "http://" + l.Addr().String()}
	var all sync.WaitGroup
	serve := func(c *net.TCPConn) {
		defer c.Close()
		for in := bufio.NewReader(c); ; {
			q, err := http.ReadRequest(in)
			if err != nil {
				return
			}
			if _, err := io.Copy(io.Discard, q.Body); err != nil {
				return
			}
			act(c, s.requests.Add(1))
		}
	}
	all.Go(func() {
		for c, err := l.AcceptTCP(); err == nil; c, err = l.AcceptTCP() {
			s.conns.Add(1)
			all.Go(func() { serve(c) })
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		all.Wait()
	})
	return s
}

const emptyResponse = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"

func respond(c net.Conn) { _, _ = io.WriteString(c, emptyResponse) }

func openPool(t *testing.T, cfg Config) *Pool {
	p := New(cfg)
	t.Cleanup(p.Close)
	return p
}

// bodies has the request body for each method.
var bodies = map[string]string{http.MethodGet: "", http.MethodHead: "", http.MethodPost: "x=1"}

func send(t *testing.T, p *Pool, method, url string) error {
	q, _ := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(bodies[method]))
	q.Header.Set("Idempotency-Key", "1") // makes net/http resend even a POST
	r, _, err := p.Do(q, 100)
	if err == nil && r.StatusCode != http.StatusOK {
		return errors.New(r.Status)
	}
	return err
}

func TestDroppedRequestIsNotResent(t *testing.T) {
	for method := range bodies {
		for _, linger := range []int{-1, 0} { // a FIN, and a reset
			t.Run(fmt.Sprint(method, linger), func(t *testing.T) {
				s := serveScript(t, func(c *net.TCPConn, request int64) {
					if request%2 == 1 {
						respond(c)
						return
					}
					_ = c.SetLinger(linger)
					_ = c.Close()
				})
				p := openPool(t, Config{})
				for i := int64(1); i <= 40; i++ {
					err := send(t, p, method, s.url)
					if (err != nil) != (i%2 == 0) || errors.Is(err, ErrUnprocessed) || s.requests.Load() != i {
						t.Fatalf("request %d: %v, and the server has read %d; want every second one to fail", i, err, s.requests.Load())
					}
				}
			})
		}
	}
}

func TestNewConnectionThatIsClosedFails(t *testing.T) {
	s := httptest.NewUnstartedServer(nil)
	var conns atomic.Int64
	s.Config.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateNew {
			conns.Add(1)
			_ = c.Close()
		}
	}
	s.Start()
	t.Cleanup(s.Close)
	if err := send(t, openPool(t, Config{}), http.MethodGet, s.URL); err == nil || conns.Load() != 1 {
		t.Errorf("got %v after %d connections, want an error after one", err, conns.Load())
	}
}

func TestRequestsShareLimitedConnections(t *testing.T) {
	s := serveScript(t, func(c *net.TCPConn, _ int64) { respond(c) })
	p := openPool(t, Config{MaxConns: 3})
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			for range 20 {
				if err := send(t, p, http.MethodGet, s.url); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	if s.requests.Load() != 400 || s.conns.Load() > 3 {
		t.Errorf("%d requests over %d connections, want 400 over at most 3", s.requests.Load(), s.conns.Load())
	}
}

func TestIdleConnectionExpires(t *testing.T) {
	s := serveScript(t, func(c *net.TCPConn, _ int64) { respond(c) })
	p := openPool(t, Config{})
	first := send(t, p, http.MethodGet, s.url)
	for _, h := range p.hosts {
		h.ready[0].lastUsed = time.Now().Add(-2 * maxIdleTime)
	}
	if err := errors.Join(first, send(t, p, http.MethodGet, s.url)); err != nil || s.conns.Load() != 2 {
		t.Errorf("got %v after %d connections, want two successes over two", err, s.conns.Load())
	}
}

func TestInternationalDomainName(t *testing.T) {
	for url, want := range map[string]string{
		"https://Bücher.example/": "xn--bcher-kva.example:443", "http://my_db:81/": "my_db:81", "http://[::1]/": "[::1]:80",
	} {
		q, _ := http.NewRequest(http.MethodGet, url, nil)
		if got := address(q.URL); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// The types of HTTP/2 frames (RFC 9113, section 6).
const headersFrame, resetFrame, settingsFrame, goAwayFrame = 1, 3, 4, 7

func frame(kind, flags, stream byte, payload ...byte) []byte {
	return append([]byte{0, 0, byte(len(payload)), kind, flags, 0, 0, 0, stream}, payload...)
}

// serveFrames serves HTTP/2. It responds to the second request with a frame, and to the others with status 200.
func serveFrames(t *testing.T, second []byte) (url string, requests *atomic.Int64) {
	const preface, endStreamAndHeaders, status200 = 24, 5, 0x88
	requests = new(atomic.Int64)
	serve := func(_ *http.Server, c *tls.Conn, _ http.Handler) {
		_, _ = c.Write(frame(settingsFrame, 0, 0))
		_, _ = io.CopyN(io.Discard, c, preface)
		for {
			var head [9]byte
			if _, err := io.ReadFull(c, head[:]); err != nil {
				return
			}
			_, _ = io.CopyN(io.Discard, c, int64(head[1])<<8|int64(head[2]))
			switch {
			case head[3] != headersFrame:
			case requests.Add(1) == 2:
				_, _ = c.Write(second)
			default:
				_, _ = c.Write(frame(headersFrame, endStreamAndHeaders, head[8], status200))
			}
		}
	}
	s := httptest.NewUnstartedServer(nil)
	s.EnableHTTP2 = true
	s.Config.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){"h2": serve}
	s.StartTLS()
	t.Cleanup(s.Close)
	return s.URL, requests
}

func TestHTTP2ResendsOnlyAfterGoAway(t *testing.T) {
	const protocolError, refusedStream = 1, 7
	for name, c := range map[string]struct {
		frame               []byte
		resent, unprocessed bool
	}{
		"refused stream":    {frame: frame(resetFrame, 0, 3, 0, 0, 0, refusedStream), unprocessed: true},
		"protocol error":    {frame: frame(resetFrame, 0, 3, 0, 0, 0, protocolError)},
		"end of connection": {frame: frame(goAwayFrame, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0), resent: true},
	} {
		for method := range bodies {
			t.Run(name+" "+method, func(t *testing.T) {
				url, requests := serveFrames(t, c.frame)
				p := openPool(t, Config{TLS: &tls.Config{InsecureSkipVerify: true}})
				if err := send(t, p, method, url); err != nil {
					t.Fatal(err)
				}
				err := send(t, p, method, url)
				if (err == nil) != c.resent || (requests.Load() == 3) != c.resent || errors.Is(err, ErrUnprocessed) != c.unprocessed {
					t.Errorf("got %v after %d requests; want resent: %t, unprocessed: %t", err, requests.Load(), c.resent, c.unprocessed)
				}
			})
		}
	}
}
