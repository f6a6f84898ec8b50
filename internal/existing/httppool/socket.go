package httppool

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"

	"nines/internal/existing/tcpstate"
)

// A socket is a TCP connection that knows how much of its data has reached the server.
type socket struct {
	net.Conn
	written atomic.Uint64
	aborted atomic.Bool // it was reset or has failed, so the server may have data that it did not acknowledge

	mu    sync.Mutex
	final *tcpstate.State // the state when it was closed
}

// Read implements [net.Conn].
func (s *socket) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	if err != nil && err != io.EOF && !errors.Is(err, net.ErrClosed) {
		s.aborted.Store(true)
	}
	return n, err
}

// Write implements [net.Conn].
func (s *socket) Write(p []byte) (int, error) {
	n, err := s.Conn.Write(p)
	s.written.Add(uint64(n))
	if errors.Is(err, syscall.ECONNRESET) { // the kernel reports a reset only once
		s.aborted.Store(true)
	}
	return n, err
}

// Close implements [net.Conn].
func (s *socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.final == nil {
		s.final = new(tcpstate.Of(s.Conn))
	}
	return s.Conn.Close()
}

func (s *socket) state() tcpstate.State {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.final != nil {
		return *s.final
	}
	return tcpstate.Of(s.Conn)
}

func (s *socket) closedByPeer() bool { return s.state().ClosedByPeer }

// undelivered reports whether the server sent its latest data, or closed the connection, before anything
// after the first start bytes had reached it. Every TCP segment acknowledges what has arrived.
func (s *socket) undelivered(start uint64) bool {
	state := s.state()
	return state.Known && state.Acknowledged <= start && !s.aborted.Load()
}
