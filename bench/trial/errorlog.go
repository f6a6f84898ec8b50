package trial

import (
	"context"
	"errors"
	"sync"
)

// errTimedOut replaces the error of an operation that its session canceled.
var errTimedOut = errors.New("no response within the client timeout")

// An errorLog keeps the errors of failed operations, because samples record only the outcome.
type errorLog struct {
	mu    sync.Mutex
	first error
	byKey map[uint64]error
}

// add records the error of an operation on a key. It is safe for concurrent use.
func (l *errorLog) add(key uint64, err error) {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		err = errTimedOut
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.first == nil {
		l.first, l.byKey = err, make(map[uint64]error)
	} else if errors.Is(l.first, errTimedOut) { // any other error is more informative than a timeout
		l.first = err
	}
	const limit = 1000 // maximum number of keys whose errors are kept; only the first failure is reported anyway
	if len(l.byKey) < limit {
		l.byKey[key] = err
	}
}

// of returns the error of a key, or else the first one, as a suffix for a message. Call it after
// the sessions have ended.
func (l *errorLog) of(key uint64) string {
	err := l.byKey[key]
	if err == nil {
		err = l.first
	}
	if err == nil {
		return ""
	}
	return ": " + err.Error()
}
