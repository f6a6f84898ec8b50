package connpool_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/server/internal/connpool"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	size         = 4
	maxIdle      = time.Minute
	loginTimeout = 10 * time.Second
)

var errRefused = errors.New("too many connections")

// A server has a pool, and counts its connections.
type server struct {
	*connpool.Pool[*conn]
	hangs, refuses atomic.Bool
	logins, open   atomic.Int32
}

type conn struct{ broken bool }

// withServer runs a test in virtual time, and checks that it leaves no connection open.
func withServer(t *testing.T, test func(*testing.T, *server)) {
	synctest.Test(t, func(t *testing.T) {
		s := new(server)
		s.Pool = connpool.New(connpool.Config[*conn]{
			Size: size, MaxIdle: maxIdle, Open: s.logIn,
			Usable: func(c *conn) bool { return !c.broken }, Close: func(*conn) { s.open.Add(-1) },
		})
		test(t, s)
		s.Close()
		if n := s.open.Load(); n != 0 {
			t.Errorf("%d connections are still open", n)
		}
	})
}

func (s *server) logIn(ctx context.Context) (*conn, error) {
	s.logins.Add(1)
	if s.refuses.Load() {
		return nil, errRefused
	}
	if s.hangs.Load() {
		ctx, cancel := context.WithTimeout(ctx, loginTimeout)
		defer cancel()
		<-ctx.Done()
		return nil, ctx.Err()
	}
	s.open.Add(1)
	return new(conn), nil
}

func (s *server) hold(t *testing.T) *conn {
	c, err := s.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// wantRequests begins n requests, and checks that each ends after the given time with the given error.
func (s *server) wantRequests(ctx context.Context, t *testing.T, n int, after time.Duration, want error) {
	t.Helper()
	began := time.Now()
	var all sync.WaitGroup
	for range n {
		all.Go(func() {
			c, err := s.Acquire(ctx)
			if took := time.Since(began); took != after || !errors.Is(err, want) {
				t.Errorf("%v after %v, want %v after %v", err, took, want, after)
			}
			if err == nil {
				s.Release(c)
			}
		})
	}
	all.Wait()
}

func TestRequestsOutlastAPauseWithoutLogins(t *testing.T) {
	const pause = 320 * time.Millisecond
	for _, refuses := range []bool{false, true} {
		withServer(t, func(t *testing.T, s *server) {
			c := s.hold(t)
			s.hangs.Store(true)
			s.refuses.Store(refuses)
			time.AfterFunc(pause, func() { s.Release(c) })
			s.wantRequests(t.Context(), t, 20, pause, nil)
			// The first connection, a login for each request, and a retry every 50 ms.
			if n := s.logins.Load(); n > 1+20+6 || !refuses && n != size {
				t.Errorf("refuses %t: %d logins", refuses, n)
			}
		})
	}
}

func TestFailedLoginsAreErrorsWithoutAConnection(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		c := s.hold(t)
		s.refuses.Store(true)
		c.broken = true
		time.AfterFunc(time.Second, func() { s.Release(c) })
		s.wantRequests(t.Context(), t, 20, time.Second, errRefused)
		s.wantRequests(t.Context(), t, 20, 0, errRefused)
		s.refuses.Store(false)
		s.hangs.Store(true)
		s.wantRequests(t.Context(), t, size, loginTimeout, context.DeadlineExceeded)
	})
}

// After a failover, the established connections may never respond.
func TestRecoveryIsNoticedBesideASilentConnection(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		defer s.Release(s.hold(t))
		s.refuses.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		s.wantRequests(ctx, t, 20, time.Second, errRefused)
		time.Sleep(time.Second)
		time.AfterFunc(990*time.Millisecond, func() { s.refuses.Store(false) })
		s.wantRequests(t.Context(), t, 20, time.Second, nil)
	})
}

func TestIdleConnections(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		first, second := s.hold(t), s.hold(t)
		s.Release(first)
		s.Release(second)
		for range 3 {
			time.Sleep(maxIdle / 2)
			s.wantRequests(t.Context(), t, 1, 0, nil)
		}
		if n := s.open.Load(); n != 1 || s.logins.Load() != 2 {
			t.Errorf("%d connections after %d logins, want only the one that is used", n, s.logins.Load())
		}
		second.broken = true
		c := s.hold(t)
		defer s.Release(c)
		if c == second {
			t.Error("got a connection that the server has closed")
		}
	})
}

func TestCloseEndsRequests(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		s.hangs.Store(true)
		time.AfterFunc(time.Second, s.Close)
		s.wantRequests(t.Context(), t, 2*size, time.Second, connpool.ErrClosed)
		s.wantRequests(t.Context(), t, 1, 0, connpool.ErrClosed)
	})
}

func TestIdleConnectionsStayWithoutALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(server)
		p := connpool.New(connpool.Config[*conn]{Size: size, Open: s.logIn, Usable: func(*conn) bool { return true }, Close: func(*conn) {}})
		defer p.Close()
		for range 2 {
			c, err := p.Acquire(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			p.Release(c)
			time.Sleep(time.Hour)
		}
		if n := s.logins.Load(); n != 1 {
			t.Errorf("%d logins, want 1", n)
		}
	})
}
