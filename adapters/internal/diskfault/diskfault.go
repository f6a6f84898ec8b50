// Package diskfault tracks the active faults of one disk and their effect on each write. The in-process
// disks and the FUSE volumes both use it, so a fault means the same on each.
package diskfault

import (
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"

	"nines/chaos"
	"nines/internal/eventloop"
)

// The errors that injected faults cause.
var (
	ErrIO   = fmt.Errorf("injected fault: %w", syscall.EIO)
	ErrFull = fmt.Errorf("injected fault: %w", syscall.ENOSPC)
)

// Faults are the active faults of one disk. The zero value has none. Its methods are safe for concurrent
// use.
type Faults struct {
	// Agenda is the event loop on which writers run, or nil if they are goroutines.
	Agenda *eventloop.Loop

	mu   sync.Mutex
	list []*fault
}

// fault is an active fault with its effects so far.
type fault struct {
	chaos.DiskFault
	effects      chaos.DiskHarm
	room         int64         // bytes that can still be written, if Full is set
	healed       chan struct{} // closed when the fault is healed
	stalledSince []time.Time   // when each stalled fsync began, or zero once it was released
	fired        bool          // the torn write has happened
	cut          chan struct{} // closed when the power loss of a torn write is complete; nil until it begins
}

// Add activates a fault in addition to the active ones. heal removes the fault, waits for a power loss
// that it has begun, and returns its effects.
func (f *Faults) Add(df chaos.DiskFault) (heal func() chaos.DiskHarm) {
	y := &fault{DiskFault: df, room: df.Room, healed: make(chan struct{})}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = append(f.list, y)
	return func() chaos.DiskHarm {
		f.mu.Lock()
		defer f.mu.Unlock()
		if i := slices.Index(f.list, y); i >= 0 {
			f.list = slices.Delete(f.list, i, i+1)
			close(y.healed)
			for _, since := range y.stalledSince {
				y.release(f.Agenda, since)
			}
		}
		if cut := y.cut; cut != nil {
			f.mu.Unlock()
			<-cut
			f.mu.Lock()
		}
		return y.effects
	}
}

// List returns the active faults.
func (f *Faults) List() (all []chaos.DiskFault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, y := range f.list {
		all = append(all, y.DiskFault)
	}
	return all
}

// Change returns [ErrIO] if a fault makes every modification of the disk fail.
func (f *Faults) Change() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, y := range f.list {
		if y.Fail {
			y.effects.Failed++
			return ErrIO
		}
	}
	return nil
}

// Fit returns how many of n bytes can be written now, with an error if that is not all of them.
func (f *Faults) Fit(n int) (int, error) {
	if err := f.Change(); err != nil {
		return 0, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	fits := int64(n)
	var tight *fault
	for _, y := range f.list {
		if y.Full && y.room < fits {
			fits, tight = y.room, y
		}
	}
	for _, y := range f.list {
		y.room -= fits
	}
	if tight != nil {
		tight.effects.Failed++
		return int(fits), ErrFull
	}
	return n, nil
}

// Slow returns the delay of an fsync that starts now.
func (f *Faults) Slow() (total time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, y := range f.list {
		if y.SyncDelay > 0 {
			y.effects.Syncs++
			y.effects.Added += y.SyncDelay
			total += y.SyncDelay
		}
	}
	return total
}
