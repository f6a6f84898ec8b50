//go:build linux

package namespace

import (
	"sync"
	"syscall"
)

// A stopReason is why a process is stopped. A process can have several.
type stopReason uint8

const (
	paused stopReason = 1 << iota
	throttled
)

// stops sends SIGSTOP and SIGCONT to the processes of a node, so that one reason to stop them never undoes another.
// It keeps the reasons by process, because a node that restarts is no longer paused.
//
// No process can stay stopped if this process is killed, because the kernel then kills the whole container.
type stops struct {
	mu      sync.Mutex
	reasons map[int]stopReason // by PID; no value is 0
}

// add stops a process.
func (s *stops) add(pid int, why stopReason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reasons == nil {
		s.reasons = make(map[int]stopReason)
	}
	s.reasons[pid] |= why
	_ = syscall.Kill(pid, syscall.SIGSTOP) // the process may have exited already
}

// remove continues a process, unless it has another reason to be stopped.
func (s *stops) remove(pid int, why stopReason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if others := s.reasons[pid] &^ why; others != 0 {
		s.reasons[pid] = others
		return
	}
	delete(s.reasons, pid)
	_ = syscall.Kill(pid, syscall.SIGCONT) // the process may have exited already
}

// forget drops a reason without a signal, for processes that have exited and whose PIDs may be reused.
func (s *stops) forget(why stopReason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for pid := range s.reasons {
		if s.reasons[pid] &^= why; s.reasons[pid] == 0 {
			delete(s.reasons, pid)
		}
	}
}

// isPaused reports whether a process is stopped, and not merely because it has used up its CPU quota.
func (s *stops) isPaused(pid int) bool {
	s.mu.Lock() // the state must not change between the two reads
	defer s.mu.Unlock()
	p, err := readProcess(pid)
	return err == nil && p.state == 'T' && s.reasons[pid] != throttled
}
