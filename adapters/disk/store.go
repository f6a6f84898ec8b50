package disk

import (
	"errors"
	"fmt"
	"sync"

	"nines/internal/eventloop"
)

// A Store is a running node's handle to its disk. It is safe for concurrent use.
//
// Only the goroutine that set busy does I/O on the log, and it does not hold mu meanwhile, so Append
// does not wait for a Sync.
type Store struct {
	d    *Disk
	dead chan struct{} // closed when the store stops; interrupts simulated waits

	// opening is true during Open, which a stall fault does not block: the caller that starts the node
	// may be the one that has to heal the disk.
	opening bool

	mu           sync.Mutex
	changed      *sync.Cond          // signals a change of err, busy, snapshotting or synced
	waiters      []*eventloop.Signal // on an event loop, in place of changed
	err          error               // if set, every later call fails with it
	busy         bool                // a goroutine is writing to the log
	snapshotting bool                // a goroutine is writing a snapshot
	snapshotted  bool                // SaveSnapshot has been called
	buf          []byte              // records that are appended but not yet written
	spare        []byte              // the buffer that is not in use
	maxIndex     uint64              // the highest index in buf
	appended     int64               // bytes appended since Open
	synced       int64               // appended bytes that are durable
	pendingBatch batch               // written by Begin, awaiting End

	// Owned by the goroutine that set busy.
	segments []segment // oldest first
	active   file      // the file of the last segment
}

// A segment describes one file of the log.
type segment struct {
	number   uint64
	size     int64 // bytes written
	maxIndex uint64
}

// bufferBytes is how much Append buffers before it writes without a Sync. Buffers of up to twice this
// size are reused.
const bufferBytes = 1 << 20

// Append adds records to the log, in order. They become durable with the next Sync. Append copies their
// data, and does not wait for a Sync in progress.
func (s *Store) Append(recs ...Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return fmt.Errorf("disk: appending: %w", s.err)
	}
	for _, r := range recs {
		if len(r.Data) > MaxData {
			return fmt.Errorf("disk: appending record %d: %d bytes, want at most %d", r.Index, len(r.Data), MaxData)
		}
	}
	before := len(s.buf)
	for _, r := range recs {
		s.buf = appendRecord(s.buf, r)
		s.maxIndex = max(s.maxIndex, r.Index)
	}
	s.appended += int64(len(s.buf) - before)
	if len(s.buf) < bufferBytes || s.busy {
		return nil
	}
	if err := s.withBatch(s.write); err != nil {
		return fmt.Errorf("disk: appending: %w", err)
	}
	return nil
}

// Sync makes all previously appended records durable. Concurrent calls share an fsync.
func (s *Store) Sync() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for target := s.appended; s.err == nil && s.synced < target; {
		if s.busy {
			s.await() // the write in progress may already include this caller's records
		} else {
			s.withBatch(s.writeAndSync)
		}
	}
	if s.err != nil {
		return fmt.Errorf("disk: syncing: %w", s.err)
	}
	return nil
}

// Used reports whether the node has written, and whether it has fsynced, any record or snapshot since Open.
func (s *Store) Used() (wrote, synced bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.appended > 0 || s.snapshotted, s.synced > 0 || s.busy || s.snapshotted
}

// await blocks until the store's state may have changed. mu must be held.
func (s *Store) await() {
	if s.d.loop == nil {
		s.changed.Wait()
		return
	}
	changed := s.d.loop.NewSignal()
	s.waiters = append(s.waiters, changed)
	s.mu.Unlock()
	changed.Wait()
	s.mu.Lock()
}

// notify ends every call of await. mu must be held.
func (s *Store) notify() {
	s.changed.Broadcast()
	for _, w := range s.waiters {
		w.Notify()
	}
	s.waiters = nil
}

// awaitEnd waits until the store has stopped.
func (s *Store) awaitEnd() {
	if s.d.loop == nil {
		<-s.dead
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.wait(0) {
		s.await()
	}
}

// stop makes all later calls fail, interrupts simulated waits, and waits for I/O in progress. It returns
// false if the store had already stopped.
//
// On an event loop there is nothing to wait for: other processes can only be sleeping, and do no I/O
// once they see that the store has stopped.
func (s *Store) stop(err error) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-s.dead:
		return false
	default:
	}
	close(s.dead)
	s.err = err
	s.notify()
	for s.d.loop == nil && (s.busy || s.snapshotting) {
		s.changed.Wait()
	}
	return true
}

// Close syncs and closes the store. It does nothing after Crash or an earlier Close.
func (s *Store) Close() error {
	err := s.Sync()
	if !s.stop(ErrClosed) {
		return nil
	}
	return errors.Join(err, s.releaseFiles())
}

// releaseFiles closes the active segment and lets the disk open another store. The store must be idle.
func (s *Store) releaseFiles() error {
	s.d.release(s)
	if s.active == nil {
		return nil // no segment file was ever opened
	}
	return s.active.Close()
}
