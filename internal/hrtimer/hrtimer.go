//go:build linux

// Package hrtimer lets a goroutine sleep with a precision of some tens of microseconds, without
// occupying a thread.
//
// Package time rounds short sleeps up to a millisecond when the process is idle. A thread that sleeps in
// the kernel keeps its P, and if all Ps are held that way, runnable goroutines wait for up to 20 ms
// until the runtime notices.
//
// A [Timer] therefore waits for a timerfd and a runtime timer, whichever fires first. The runtime polls
// the timerfd at once when a P is idle, but otherwise only every 10 ms. It checks its own timers
// whenever a goroutine yields.
package hrtimer

import (
	"fmt"
	"os"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// A Timer is waited on by one goroutine at a time. Any goroutine may call Wake.
type Timer struct {
	timer  *os.File // a timerfd, registered with the runtime's network poller
	polled syscall.RawConn
	next   time.Duration // the value to arm the timerfd with, or unset
	due    time.Time     // zero if the wait has no end
	woken  atomic.Bool
}

const (
	clockMonotonic = 1       // CLOCK_MONOTONIC
	flags          = 0x80800 // TFD_NONBLOCK | TFD_CLOEXEC
)

// New returns a Timer. The garbage collector closes one that is not closed explicitly.
func New() (*Timer, error) {
	fd, _, errno := syscall.RawSyscall(syscall.SYS_TIMERFD_CREATE, clockMonotonic, flags, 0)
	if errno != 0 {
		return nil, fmt.Errorf("create a timer: %w", os.NewSyscallError("timerfd_create", errno))
	}
	t := &Timer{timer: os.NewFile(fd, "timerfd")}
	var err error
	if t.polled, err = t.timer.SyscallConn(); err != nil {
		return nil, fmt.Errorf("create a timer: %w", err)
	}
	return t, nil
}

// Forever makes Wait block until Wake is called.
const Forever time.Duration = -1

// Wait returns after d or when Wake is called, and at once if Wake was called since the previous Wait.
// A Wake that is concurrent with the end of one wait may also end the next.
func (t *Timer) Wait(d time.Duration) {
	if d == Forever {
		t.next, t.due = 0, time.Time{}           // disarms the timerfd
		_ = t.timer.SetReadDeadline(time.Time{}) // fails only if the timer is closed, and then so does the read
	} else {
		t.next = max(d, 1)
		t.due = time.Now().Add(t.next)
		_ = t.timer.SetReadDeadline(t.due)
	}
	if t.woken.Swap(false) {
		return
	}
	_ = t.polled.Read(t.poll) // an error means that the deadline has passed or the timer is closed
	t.woken.Store(false)
}

const unset time.Duration = -1

// poll is the callback of the raw read. The first call arms the timerfd, and a later one ends the read,
// unless the expiration belongs to an earlier wait. The expiration count is never read, because arming resets it.
func (t *Timer) poll(fd uintptr) bool {
	if t.next == unset {
		return !t.due.IsZero() && time.Until(t.due) <= 0
	}
	setTimerfd(fd, t.next)
	t.next = unset
	return false
}

// setTimerfd makes a timerfd expire after d, or disarms it if d is 0.
func setTimerfd(fd uintptr, d time.Duration) {
	spec := [2]syscall.Timespec{1: syscall.NsecToTimespec(int64(d))}
	_, _, _ = syscall.RawSyscall6(syscall.SYS_TIMERFD_SETTIME, fd, 0, uintptr(unsafe.Pointer(&spec)), 0, 0, 0)
}

// Wake ends the current wait, or else the next one.
func (t *Timer) Wake() {
	t.woken.Store(true)
	_ = t.timer.SetReadDeadline(past)
}

var past = time.Unix(1, 0)

// Close ends the current wait and makes all later ones return at once.
func (t *Timer) Close() { _ = t.timer.Close() }
