package httppool

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"
)

// A connection is used again only after a response that was read to its end, and that nothing follows.
func TestResponses(t *testing.T) {
	const ok, limit = "HTTP/1.1 200 OK\r\n", 10
	sized := func(body string) string { return fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(body), body) }
	for name, c := range map[string]struct {
		response, body         string
		hangUp, failed, reused bool
	}{
		"length":           {response: ok + sized("hello"), body: "hello", reused: true},
		"at the limit":     {response: ok + sized("0123456789"), body: "0123456789", reused: true},
		"chunks":           {response: ok + "Transfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3\r\nllo\r\n0\r\nA: b\r\n\r\n", body: "hello", reused: true},
		"informational":    {response: "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n" + ok + sized("hello"), body: "hello", reused: true},
		"until the end":    {response: "HTTP/1.0 200 OK\r\n\r\nhello", hangUp: true, body: "hello"},
		"announced close":  {response: ok + "Connection: close\r\n" + sized("hello"), body: "hello"},
		"another protocol": {response: "HTTP/1.1 101 Switching Protocols\r\n\r\n"},
		"upgrade":          {response: "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"},
		"empty, surplus":   {response: ok + sized("") + ok + sized("wrong")},
		"surplus":          {response: ok + sized("hello") + ok + sized("wrong"), body: "hello"},
		"endless":          {response: ok + "Content-Length: 999\r\n\r\n0123456789", body: "0123456789"},
		"truncated":        {response: ok + "Content-Length: 9\r\n\r\nhello", hangUp: true, body: "hello", failed: true},
		"not HTTP":         {response: "SSH-2.0\r\n", failed: true},
		"endless header":   {response: ok + "A: " + strings.Repeat("b", 10<<20), failed: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveScript(t, func(conn *net.TCPConn, request int64) {
				if request > 1 {
					respond(conn)
				} else if _, _ = io.WriteString(conn, c.response); c.hangUp {
					_ = conn.Close()
				}
			})
			p := openPool(t, Config{})
			q, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.url, nil)
			if _, body, err := p.Do(q, limit); string(body) != c.body || (err != nil) != c.failed || errors.Is(err, ErrUnprocessed) {
				t.Errorf("got %q and %v; want %q, and an error: %t", body, err, c.body, c.failed)
			}
			if _, body, err := p.Do(q, limit); len(body) > 0 || err != nil {
				t.Errorf("the next request got %q and %v, want its own empty response", body, err)
			}
			if s.requests.Load() != 2 || (s.conns.Load() == 1) != c.reused {
				t.Errorf("%d requests over %d connections; want 2, over the same: %t", s.requests.Load(), s.conns.Load(), c.reused)
			}
		})
	}
}

func TestInvalidHeaderIsNotSent(t *testing.T) {
	s := serveScript(t, func(c *net.TCPConn, _ int64) { respond(c) })
	p := openPool(t, Config{})
	for _, header := range []http.Header{{"": {"a"}}, {"A b": {"c"}}, {"A:": {"c"}}, {"Ü": {"c"}}, {"A": {"b\r\nC: d"}}, {"A": {"b", "\x7f"}}} {
		if err := getWith(t.Context(), p, s.url, header); !errors.Is(err, ErrUnprocessed) {
			t.Errorf("%q: got %v, want an unprocessed request", header, err)
		}
	}
	if err := send(t, p, http.MethodGet, s.url); err != nil || s.requests.Load() != 1 || s.conns.Load() != 1 {
		t.Errorf("got %v after %d requests over %d connections, want one success over one", err, s.requests.Load(), s.conns.Load())
	}
}

// The server speaks first, and the request is written only after that.
func TestGreetingIsTheResponse(t *testing.T) {
	for greeting, want := range map[string]string{
		"HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n": "503 Busy",
		"SSH-2.0\r\n": `malformed HTTP response "SSH-2.0"`,
	} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		q, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+l.Addr().String(), nil)
		c, err := dial(t.Context(), q.URL, Config{})
		if err != nil {
			t.Fatal(err)
		}
		defer c.close()
		server, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer server.Close()
		_, _ = io.WriteString(server, greeting)
		for c.socket.state().Known && c.socket.state().Received == 0 {
			time.Sleep(time.Millisecond)
		}
		if _, err := c.client.exchange(q, false, func(r *http.Response) error { return errors.New(r.Status) }); fmt.Sprint(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// The server ends a new TLS connection before its first request.
func TestUnsentRequestIsUnprocessed(t *testing.T) {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	q, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL, strings.NewReader("x=1"))
	c, err := dial(t.Context(), q.URL, Config{TLS: &tls.Config{InsecureSkipVerify: true}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()
	s.CloseClientConnections()
	c.client.(*http1).awaitServer()
	if result, err := c.client.exchange(q, false, nil); result != failed || !errors.Is(err, ErrUnprocessed) {
		t.Errorf("got outcome %d and %v, want an unprocessed request", result, err)
	}
}

func TestCancellation(t *testing.T) {
	for name, begun := range map[string]string{"before the response": "", "in the body": "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			reason := errors.New("too slow")
			s := serveScript(t, func(c *net.TCPConn, request int64) {
				switch {
				case request != 2:
					respond(c)
				case begun == "":
					cancel(reason)
				default:
					_, _ = io.WriteString(c, begun)
				}
			})
			p := openPool(t, Config{})
			before := send(t, p, http.MethodGet, s.url)
			q, _ := http.NewRequestWithContext(ctx, http.MethodGet, s.url, nil)
			err := p.Stream(q, func(r *http.Response) error {
				cancel(reason)
				_, err := io.ReadAll(r.Body)
				return err
			})
			if err != reason {
				t.Errorf("got %v, want the reason of the cancellation", err)
			}
			if err := errors.Join(before, send(t, p, http.MethodGet, s.url)); err != nil || s.requests.Load() != 3 || s.conns.Load() != 2 {
				t.Errorf("got %v after %d requests over %d connections, want 3 over 2", err, s.requests.Load(), s.conns.Load())
			}
		})
	}
}

func TestResponseBeforeTheEndOfALargeRequest(t *testing.T) {
	const size = 64 << 20 // the kernel buffers less than half of it
	ended := make(chan struct{})
	received := make(chan int64, 1)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		c, _, _ := http.NewResponseController(w).Hijack()
		defer c.Close()
		_, _ = io.WriteString(c, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
		<-ended
		n, _ := io.CopyN(io.Discard, c, size/2)
		received <- n
	}))
	defer s.Close()
	p := openPool(t, Config{})
	q, _ := http.NewRequestWithContext(t.Context(), http.MethodPut, s.URL, bytes.NewReader(make([]byte, size)))
	if r, _, err := p.Do(q, 100); err != nil || r.StatusCode != http.StatusRequestEntityTooLarge {
		t.Errorf("got %v and %v, want status 413", r, err)
	}
	if close(ended); <-received == size/2 {
		t.Error("the connection is still open, in the middle of a request")
	}
}

func idleConn(p *Pool) *conn {
	for _, h := range p.hosts {
		return h.ready[0]
	}
	return nil
}

// afterOneRequest returns a pool with an idle connection, and the server's end of it.
func afterOneRequest(t *testing.T, then func(*net.TCPConn)) (*script, *Pool, *net.TCPConn) {
	first := make(chan *net.TCPConn, 1)
	s := serveScript(t, func(c *net.TCPConn, request int64) {
		if respond(c); request == 1 {
			first <- c
			then(c)
		}
	})
	p := openPool(t, Config{})
	if err := send(t, p, http.MethodGet, s.url); err != nil {
		t.Fatal(err)
	}
	return s, p, <-first
}

func TestDataOnAnIdleConnectionIsNoResponse(t *testing.T) {
	s, p, server := afterOneRequest(t, func(*net.TCPConn) {})
	_, _ = io.WriteString(server, "HTTP/1.1 500 Unsolicited\r\nContent-Length: 0\r\n\r\n")
	for c := idleConn(p); c.client.Reserve() == nil && c.socket.state().Received <= uint64(len(emptyResponse)); {
		time.Sleep(time.Millisecond)
	}
	if err := send(t, p, http.MethodGet, s.url); err != nil || s.conns.Load() != 2 {
		t.Errorf("got %v after %d connections, want a success over a second one", err, s.conns.Load())
	}
}

func TestIdleConnectionIsClosedAfterTheServer(t *testing.T) {
	closed := make(chan error, 1)
	_, _, server := afterOneRequest(t, func(c *net.TCPConn) {
		_ = c.SetReadDeadline(time.Now().Add(20 * time.Second))
		_, err := c.Read(make([]byte, 1))
		closed <- err
	})
	_ = server.CloseWrite()
	if err := <-closed; err != io.EOF {
		t.Errorf("the server read %v, want the end of the connection", err)
	}
}

func TestIdleConnectionIsUsedAgain(t *testing.T) {
	s, p, _ := afterOneRequest(t, func(*net.TCPConn) {})
	for range 20 {
		c := idleConn(p).client.(*http1)
		for c.watchTimer.Reset(0); c.watching.TryLock(); runtime.Gosched() { // the request must interrupt the watch
			c.watching.Unlock()
		}
		if err := send(t, p, http.MethodPost, s.url); err != nil || s.conns.Load() != 1 {
			t.Fatalf("got %v after %d connections, want a success over the first", err, s.conns.Load())
		}
	}
}
