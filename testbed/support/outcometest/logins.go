//go:build unix

package outcometest

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// An Admission is what happens to new connections.
type Admission string

// The admissions.
const (
	admitted Admission = "work"
	Hang     Admission = "hang"        // they are accepted, and get no response
	Refused  Admission = "are refused" // they are closed at once
)

// RunLogins checks that a client does not blame the server for requests that it never sent, and that it still
// reports a server to which no connection works. During the admissions in waits, a request must wait for an established
// connection. If a server that has received the request makes the login, its timeout is loginTimeout, and otherwise 0.
func RunLogins(t *testing.T, c Client, waits []Admission, loginTimeout time.Duration) {
	place := nodetest.New(t, Node).Places()[0]
	g := startGate(t, place.ClientAt(c.Port), net.JoinHostPort(c.Server, c.Port), nil)
	g.check(t, c.Open(t, place), waits, loginTimeout)
}

// RunHandshakes is like [RunLogins] for a protocol whose only login is a TLS handshake, which the proxy performs. open
// also gets the file of the certificate authority.
func RunHandshakes(t *testing.T, server, port string, open func(t *testing.T, at host.Place, authority string) Instance) {
	place := nodetest.New(t, Node).Places()[0]
	files := nodetest.NewCertificates(t, place.Client, Node)
	certificate, err := tls.LoadX509KeyPair(files.Cert, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	g := startGate(t, place.ClientAt(port), net.JoinHostPort(server, port), &tls.Config{Certificates: []tls.Certificate{certificate}})
	g.check(t, open(t, place, files.CA), []Admission{Hang}, 0)
}

func (g *gate) check(t *testing.T, instance Instance, waits []Admission, loginTimeout time.Duration) {
	defer instance.Close()
	defer g.admit(admitted) // so that Close does not wait for a login
	write := func(key uint64, timeout time.Duration) error {
		_, err := send(t.Context(), instance, at(bench.Op{Kind: bench.Write, Arg: 1}, 1<<61|key), timeout)
		return err
	}
	restore := func() {
		g.admit(admitted)
		livetest.Await(t, "a write to succeed", func() error { return write(0, livetest.Timeout) })
	}
	for i, logins := range waits {
		restore()
		g.admit(logins)
		// Each round needs more connections than the rounds before it have left.
		if err := g.pauseDuring(4<<i, func(key uint64) error { return write(key, livetest.Timeout) }); err != nil {
			t.Errorf("after a short pause, while logins %s: %v", logins, err)
		}
	}
	for _, logins := range []Admission{Hang, Refused} {
		restore()
		g.admit(logins)
		g.cut()
		// Until the client notices, it may send requests on the connections that were cut.
		livetest.Await(t, fmt.Sprint("a rejection while logins ", logins), func() error {
			err := write(0, loginTimeout+pause)
			if err == nil {
				t.Fatalf("a write succeeded without a connection, while logins %s", logins)
			}
			if bench.OutcomeOf(err) != bench.Rejected {
				return fmt.Errorf("a write that was never sent has an unknown outcome: %w", err)
			}
			return nil
		})
	}
	restore()
}

// pause is long enough for a client to begin its logins, and far below any client's own timeout.
const pause = 100 * time.Millisecond

// A gate is a proxy that controls new and established connections separately.
type gate struct {
	paused sync.RWMutex // locked while no data is forwarded

	mu        sync.Mutex
	admission Admission
	changed   chan struct{} // closed when the admission changes
	links     context.Context
	cutLinks  context.CancelFunc
}

func startGate(t *testing.T, from, to string, secure *tls.Config) *gate {
	listener, err := net.Listen("tcp", from)
	if err != nil {
		t.Fatal(err)
	}
	if secure != nil {
		listener = tls.NewListener(listener, secure)
	}
	g := &gate{admission: admitted, changed: make(chan struct{})}
	g.links, g.cutLinks = context.WithCancel(context.Background())
	var accepting, serving sync.WaitGroup
	accepting.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			g.mu.Lock()
			links := g.links
			g.mu.Unlock()
			serving.Go(func() { g.serve(links, client, to) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		accepting.Wait()
		g.cutLinks()
		serving.Wait()
	})
	return g
}

func (g *gate) admit(a Admission) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.admission = a
	close(g.changed)
	g.changed = make(chan struct{})
}

// cut closes all connections. None of them forwards anything afterwards.
func (g *gate) cut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cutLinks()
	g.links, g.cutLinks = context.WithCancel(context.Background())
}

// pauseDuring begins concurrent requests during a pause, and returns their errors.
func (g *gate) pauseDuring(requests int, request func(key uint64) error) error {
	errs := make([]error, requests)
	var all sync.WaitGroup
	g.paused.Lock()
	for i := range errs {
		all.Go(func() { errs[i] = request(uint64(i)) })
	}
	time.Sleep(pause)
	g.paused.Unlock()
	all.Wait()
	return errors.Join(errs...)
}

// awaitAdmission reports whether a new connection may proceed.
func (g *gate) awaitAdmission(ctx context.Context) bool {
	for {
		g.mu.Lock()
		a, changed := g.admission, g.changed
		g.mu.Unlock()
		if a != Hang {
			return a == admitted
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

func (g *gate) serve(ctx context.Context, client net.Conn, to string) {
	defer client.Close()
	if !g.awaitAdmission(ctx) {
		return
	}
	server, err := new(net.Dialer).DialContext(ctx, "tcp", to)
	if err != nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	var both sync.WaitGroup
	both.Go(func() { defer cancel(); g.forward(ctx, client, server) })
	both.Go(func() { defer cancel(); g.forward(ctx, server, client) })
	<-ctx.Done()
	_ = server.Close() // either may be closed already
	_ = client.Close()
	both.Wait()
}

func (g *gate) forward(ctx context.Context, from io.Reader, to io.Writer) {
	for buffer := make([]byte, 4096); ; {
		n, err := from.Read(buffer)
		g.paused.RLock()
		err = cmp.Or(err, ctx.Err())
		g.paused.RUnlock()
		if err != nil {
			return
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}
