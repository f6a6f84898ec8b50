package jsonlines

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"sync"
)

const (
	headSize = 4 << 20 // bytes of standard error that are logged as they arrive
	tailSize = 16 << 10
)

// A Stderr drains the standard error of a process. It logs the beginning and keeps the end, so that a
// process that logs every message can fill neither the disk nor the memory.
type Stderr struct {
	Log io.Writer

	mu      sync.Mutex
	written int64
	tail    []byte
}

// Write implements [io.Writer]. It never fails.
func (s *Stderr) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if room := headSize - s.written; room > 0 {
		_, _ = s.Log.Write(b[:min(int64(len(b)), room)]) // a failing log must not block the process
	}
	s.written += int64(len(b))
	if s.tail = append(s.tail, b...); len(s.tail) > 2*tailSize {
		s.tail = append(s.tail[:0], s.tail[len(s.tail)-tailSize:]...)
	}
	return len(b), nil
}

// Close logs the end of the output, if Write has left it out.
func (s *Stderr) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	left := s.written - headSize
	if left <= 0 {
		return nil
	}
	end := s.last(int(min(left, tailSize)))
	_, err := fmt.Fprintf(s.Log, "\nnines: %d bytes of output are omitted here\n%s\n", left-int64(len(end)), end)
	return err
}

// last returns at most n bytes of the end. It omits a truncated first word, which could be the end of a
// secret that redaction would no longer recognize.
func (s *Stderr) last(n int) []byte {
	if s.written <= int64(n) {
		return s.tail
	}
	end := s.tail[len(s.tail)-n:]
	return end[bytes.IndexAny(end, " \t\n")+1:]
}

// LastLines returns the end of the output for an error message, or "" if there was none.
func (s *Stderr) LastLines() string {
	const maxLines, maxBytes = 10, 2 << 10
	s.mu.Lock()
	defer s.mu.Unlock()
	lines := strings.Split(strings.TrimSpace(strings.ToValidUTF8(string(s.last(maxBytes)), "\ufffd")), "\n")
	return strings.Join(lines[max(0, len(lines)-maxLines):], "\n  ")
}
