package httppool

import (
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"testing"
)

// TestIdleCloseIsNoFailure has the server close a connection after the request has taken it, and before the
// request is written.
func TestIdleCloseIsNoFailure(t *testing.T) {
	for name, farewell := range map[string]string{"silently": "", "with status 408": "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n"} {
		for method, body := range bodies {
			t.Run(name+" "+method, func(t *testing.T) {
				idle := make(chan *net.TCPConn, 1)
				s := serveScript(t, func(c *net.TCPConn, request int64) {
					if request == 1 {
						idle <- c
					}
					respond(c)
				})
				p := openPool(t, Config{})
				if err := send(t, p, method, s.url); err != nil {
					t.Fatal(err)
				}
				ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{WroteHeaderField: func(string, []string) {
					select {
					case c := <-idle:
						_, _ = io.WriteString(c, farewell)
						_ = c.Close()
					default:
					}
				}})
				q, _ := http.NewRequestWithContext(ctx, method, s.url, strings.NewReader(body))
				if r, _, err := p.Do(q, 100); err != nil || r.StatusCode != http.StatusOK || s.requests.Load() != 2 {
					t.Errorf("got %v and %v, and the server has read %d requests; want status 200 and 2", r, err, s.requests.Load())
				}
			})
		}
	}
}
