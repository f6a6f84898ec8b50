package httppool

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"

	"nines/adapters/existing/reconnect"
)

// A socket is a TCP connection that knows how much of its data has reached the server, and whether net/http has
// seen all that the server has sent.
type socket struct {
	net.Conn
	written atomic.Uint64
	aborted atomic.Bool // it was reset or has failed, so the server may have data that it did not acknowledge

	mu       sync.Mutex
	changed  sync.Cond
	mayRead  bool
	reading  bool                // a call of Read is in progress
	consumed uint64              // how many bytes the earlier calls have returned
	final    *reconnect.TCPState // the state when it was closed
}

func newSocket(tcp net.Conn) *socket {
	s := &socket{Conn: tcp}
	s.changed.L = &s.mu
	return s
}

// allowReads lets Read proceed. Otherwise it waits for the first write: some servers respond as soon as they accept
// a connection, and net/http would discard that response if it came before the request.
func (s *socket) allowReads() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mayRead = true
	s.changed.Broadcast()
}

// Read implements [net.Conn].
func (s *socket) Read(p []byte) (int, error) {
	s.mu.Lock()
	s.reading = true
	s.changed.Broadcast()
	for !s.mayRead && s.final == nil {
		s.changed.Wait()
	}
	s.mu.Unlock()
	n, err := s.Conn.Read(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reading = false
	s.consumed += uint64(n)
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
	s.allowReads()
	return n, err
}

// Close implements [net.Conn].
func (s *socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.final == nil {
		s.final = new(reconnect.TCPStateOf(s.Conn))
		s.changed.Broadcast()
	}
	return s.Conn.Close()
}

func (s *socket) state() reconnect.TCPState {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.final != nil {
		return *s.final
	}
	return reconnect.TCPStateOf(s.Conn)
}

// stale reports whether the server has closed an idle HTTP/1.1 connection or has sent something, which would be
// mistaken for the next response. After a response, net/http closes the connection if its buffer holds more, and
// reads otherwise. stale waits for either, and then asks the kernel for what that read has not yet returned.
func (s *socket) stale() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for !s.reading && s.final == nil {
		s.changed.Wait()
	}
	state := reconnect.TCPStateOf(s.Conn)
	return s.final != nil || state.ClosedByPeer || state.Received > s.consumed
}

// undelivered reports whether the server sent its latest data, or closed the connection, before anything
// after the first start bytes had reached it. Every TCP segment acknowledges what has arrived.
func (s *socket) undelivered(start uint64) bool {
	state := s.state()
	return state.Known && state.Acknowledged <= start && !s.aborted.Load()
}
