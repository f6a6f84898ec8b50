package httppool

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A client that has a session cache gets a ticket after the handshake. That is no data of HTTP.
func TestTLSTicketDoesNotEndAConnection(t *testing.T) {
	s := httptest.NewUnstartedServer(nil)
	// The server sends the ticket only after the client's part of the handshake.
	s.TLS = &tls.Config{ClientAuth: tls.RequestClientCert}
	s.StartTLS()
	defer s.Close()
	q, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL, nil)
	c, err := dial(t.Context(), q.URL, Config{TLS: &tls.Config{InsecureSkipVerify: true, ClientSessionCache: tls.NewLRUClientSessionCache(1)}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()
	for c.socket.state().Known && c.socket.state().Received == c.socket.consumed {
		time.Sleep(time.Millisecond)
	}
	if result, err := c.client.exchange(q, true, discard); result != answered || err != nil {
		t.Errorf("got outcome %d and %v, want a response", result, err)
	}
}

func discard(r *http.Response) error {
	_, err := io.Copy(io.Discard, r.Body)
	return err
}

// The second response is a record of its own, which waits in the buffer of TLS or in the kernel's.
func TestSurplusOverTLSIsNoResponse(t *testing.T) {
	var requests atomic.Int64
	sent := make(chan net.Conn, 1)
	s := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			c, _, _ := http.NewResponseController(w).Hijack()
			respond(c)
			_, _ = io.WriteString(c, "HTTP/1.1 500 Unsolicited\r\nContent-Length: 0\r\n\r\n")
			sent <- c
		}
	}))
	defer s.Close()
	p := openPool(t, Config{TLS: &tls.Config{InsecureSkipVerify: true}})
	first := send(t, p, http.MethodGet, s.URL)
	defer (<-sent).Close()
	if err := errors.Join(first, send(t, p, http.MethodGet, s.URL)); err != nil || requests.Load() != 2 {
		t.Errorf("got %v after %d requests, want two successes", err, requests.Load())
	}
}

// overPipes returns a pool whose connections lead to serve. Their TCP state is unknown, as on systems other than Linux.
func overPipes(t *testing.T, serve func(net.Conn)) *Pool {
	return openPool(t, Config{Dial: func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		go func() {
			defer server.Close()
			serve(server)
		}()
		return buffered{client}, nil
	}})
}

// A buffered connection accepts data after its peer has closed it, as TCP does.
type buffered struct{ net.Conn }

func (c buffered) Write(p []byte) (int, error) {
	_, _ = c.Conn.Write(p)
	return len(p), nil
}

func TestIdleCloseWithoutTCPState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := overPipes(t, func(c net.Conn) {
			for range 2 {
				_, _ = c.Read(make([]byte, maxDirectWrite))
				respond(c)
			}
		})
		for i := range 6 {
			if err := send(t, p, http.MethodPost, "http://server"); err != nil {
				t.Fatalf("request %d: %v", i+1, err)
			}
			synctest.Sleep(time.Microsecond)
		}
	})
}

func TestSilentTLSHandshakeEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := overPipes(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
		if err := send(t, p, http.MethodPost, "https://server"); !errors.Is(err, ErrUnprocessed) || !strings.Contains(err.Error(), "handshake timeout") {
			t.Errorf("got %v, want an unprocessed request, because of the handshake", err)
		}
	})
}

func TestEndlessResponsesEnd(t *testing.T) {
	for name, c := range map[string]struct{ start, again, failure string }{
		"chunks":        {start: "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", again: "1\r\na\r\n"},
		"informational": {again: "HTTP/1.1 103 Early Hints\r\nLink: " + strings.Repeat("a", 4000) + "\r\n\r\n", failure: "larger than 10 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveScript(t, func(conn *net.TCPConn, _ int64) { // the test ends only if the client closes the connection
				for _, err := io.WriteString(conn, c.start); err == nil; {
					_, err = io.WriteString(conn, c.again)
				}
			})
			err := send(t, New(Config{}), http.MethodGet, s.url)
			if (err == nil) != (c.failure == "") || err != nil && (!strings.Contains(err.Error(), c.failure) || errors.Is(err, ErrUnprocessed)) {
				t.Errorf("got %v, want %q", err, c.failure)
			}
		})
	}
}

func TestLargeRequestsShareAConnection(t *testing.T) {
	s := serveScript(t, func(c *net.TCPConn, _ int64) { respond(c) })
	p := openPool(t, Config{})
	for _, size := range []int{maxDirectWrite, 1 << 20, 1} {
		q, _ := http.NewRequestWithContext(t.Context(), http.MethodPut, s.url, strings.NewReader(strings.Repeat("a", size)))
		if _, _, err := p.Do(q, 100); err != nil || s.conns.Load() != 1 {
			t.Fatalf("%d bytes: got %v after %d connections, want a success over the first", size, err, s.conns.Load())
		}
	}
}
