package httppool

import (
	"errors"
	"io"
	"net"
	"os"
	"sync/atomic"
	"syscall"

	"nines/adapters/existing/reconnect"
)

// A socket is a TCP connection that knows how much of its data has reached the server.
type socket struct {
	net.Conn
	written atomic.Uint64
	aborted atomic.Bool                        // it was reset or has failed, so the server may have data that it did not acknowledge
	final   atomic.Pointer[reconnect.TCPState] // the state when it was closed

	// Only the goroutine that reads uses these.
	polling  bool   // Read times out unless the kernel knows that it need not wait
	consumed uint64 // how many bytes Read has returned
}

// Read implements [net.Conn].
func (s *socket) Read(p []byte) (int, error) {
	if s.polling && s.final.Load() == nil {
		if state := s.state(); !state.ClosedByPeer && state.Received <= s.consumed {
			return 0, os.ErrDeadlineExceeded
		}
	}
	n, err := s.Conn.Read(p)
	s.consumed += uint64(n)
	if err != nil && err != io.EOF && !errors.Is(err, net.ErrClosed) && !errors.Is(err, os.ErrDeadlineExceeded) {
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
	s.final.CompareAndSwap(nil, new(reconnect.TCPStateOf(s.Conn)))
	return s.Conn.Close()
}

func (s *socket) state() reconnect.TCPState {
	state := reconnect.TCPStateOf(s.Conn)
	if final := s.final.Load(); final != nil { // loaded second, in case Close came in between
		return *final
	}
	return state
}

// undelivered reports whether the server sent its latest data, or closed the connection, before anything
// after the first start bytes had reached it. Every TCP segment acknowledges what has arrived.
func (s *socket) undelivered(start uint64) bool {
	state := s.state()
	return state.Known && state.Acknowledged <= start && !s.aborted.Load()
}
