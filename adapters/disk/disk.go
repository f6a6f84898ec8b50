// Package disk is the stable storage of an in-process node: a segmented write-ahead log with checksums
// and group commit, and one snapshot.
//
// A [Disk] is the storage medium, and survives a crash of its node. A [Store] is a running node's handle
// to it. Appended records are durable once [Store.Sync] has returned, and [Disk.Crash] discards
// everything else. Each system defines the meaning of a [Record]'s kind and index. The log only knows
// that indexed records can be compacted.
//
// The medium is either a directory of real files, or memory with a simulated fsync latency and a
// bandwidth that the log and snapshots share. An I/O error stops only the store that encounters it.
//
// An adapter gets its Store from [nines/adapters/replica.Env], and recovers with [Store.Replay].
package disk

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/internal/diskfault"
	"nines/internal/eventloop"
)

// A Record is one log record. The system defines the meaning of Kind.
type Record struct {
	Kind  byte
	Index uint64 // log index, used for compaction; 0 if the record has none
	Data  []byte
}

// DefaultSegmentBytes is the default size at which the log starts a new segment.
const DefaultSegmentBytes = 16 << 20

// Config configures a [Disk].
type Config struct {
	Dir          string        // directory for real files, created if needed; "" means memory
	SyncLatency  time.Duration // simulated fsync latency; memory only
	Bandwidth    int           // bytes per second, shared by all fsyncs; 0 means unlimited; memory only
	SegmentBytes int64         // 0 means DefaultSegmentBytes

	// Agenda is the event loop on which the disk's users run, and whose virtual time fsyncs take. It is
	// for memory only. If it is nil, the disk uses goroutines and package time.
	Agenda *EventLoop
}

// An EventLoop runs the nodes of a trial one event at a time, in virtual time. The host provides it.
type EventLoop = eventloop.Loop

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	switch {
	case c.SyncLatency < 0:
		return fmt.Errorf("disk: sync latency %v is negative", c.SyncLatency)
	case c.SyncLatency > 0 && c.Dir != "":
		return fmt.Errorf("disk: sync latency %v applies only to in-memory disks, not to real files in %s", c.SyncLatency, c.Dir)
	case c.Bandwidth < 0:
		return fmt.Errorf("disk: bandwidth of %d bytes per second is negative", c.Bandwidth)
	case c.Bandwidth > 0 && c.Dir != "":
		return fmt.Errorf("disk: bandwidth of %d bytes per second applies only to in-memory disks, not to real files in %s", c.Bandwidth, c.Dir)
	case c.Agenda != nil && c.Dir != "":
		return fmt.Errorf("disk: real files in %s cannot run in the virtual time of an event loop", c.Dir)
	case c.SegmentBytes < 0:
		return fmt.Errorf("disk: segments of %d bytes, want 1 or more, or 0 for %d", c.SegmentBytes, DefaultSegmentBytes)
	}
	return nil
}

// Errors that the methods of [Store] wrap.
var (
	ErrCrashed = errors.New("the node has crashed")
	ErrClosed  = errors.New("the store is closed")
	ErrPower   = errors.New("power failed during an fsync")
)

// A Disk is a storage medium. It is safe for concurrent use.
type Disk struct {
	vol       volume // the storage medium, wrapped in a faultyVolume
	memory    bool
	latency   time.Duration
	bandwidth int   // bytes per second; 0 means unlimited
	segment   int64 // length at which a segment is full
	syncs     atomic.Uint64
	bytes     atomic.Uint64
	faults    diskfault.Faults
	loop      *eventloop.Loop // the event loop that provides virtual time, or nil to use package time

	mu     sync.Mutex
	busy   time.Time // when the queued transfers end
	store  *Store    // the open store, or nil
	closed bool
	cutErr error // I/O error during a simulated power failure

	cuts sync.WaitGroup // power failures in progress; they start only while a store is open
}

// New returns a disk. Existing files in cfg.Dir are kept.
func New(cfg Config) (*Disk, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Dir == "" {
		return newDisk(cfg, newMemory()), nil
	}
	vol, err := openDirectory(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("disk: %w", err)
	}
	return newDisk(cfg, vol), nil
}

func newDisk(cfg Config, vol volume) *Disk {
	d := &Disk{latency: cfg.SyncLatency, bandwidth: cfg.Bandwidth, segment: cfg.SegmentBytes, loop: cfg.Agenda}
	d.faults.Agenda = cfg.Agenda
	d.vol = &faultyVolume{vol, d}
	_, d.memory = vol.(*memory)
	if d.segment == 0 {
		d.segment = DefaultSegmentBytes
	}
	return d
}

// Open verifies every record and returns a store for a starting node. Only one store can be open at a
// time.
func (d *Disk) Open() (*Store, error) {
	s := newStore(d)
	if err := d.take(s); err != nil {
		return nil, fmt.Errorf("disk: opening a store: %w", err)
	}
	s.opening = true
	if err := s.load(); err != nil {
		s.releaseFiles()
		return nil, fmt.Errorf("disk: opening a store: %w", err)
	}
	s.opening = false
	return s, nil
}

// take registers s as the open store.
func (d *Disk) take(s *Store) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.closed:
		return errors.New("the disk is closed")
	case d.store != nil:
		return errors.New("a store is already open")
	}
	d.store = s
	return nil
}

// Crash simulates a power loss: it discards everything that was not synced. Later calls on the open
// store fail with ErrCrashed, and calls in progress return before Crash does. Open can then be called
// again.
//
// Exactly the unsynced data is lost, with files as in memory, unless a fault tears the last write; see
// [Disk.Hurt].
func (d *Disk) Crash() error {
	err := d.crash(ErrCrashed)
	d.cuts.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	err, d.cutErr = errors.Join(d.cutErr, err), nil
	return err
}

// crash stops the open store, if any, with the error why, and discards unsynced data.
func (d *Disk) crash(why error) error {
	d.mu.Lock()
	s := d.store
	d.store = nil
	d.mu.Unlock()
	if s != nil {
		s.stop(why)
	}
	if err := d.vol.crash(d.survivingTail); err != nil {
		return fmt.Errorf("disk: discarding unsynced writes: %w", err)
	}
	return nil
}

// Cost returns the number of fsyncs and of bytes written.
func (d *Disk) Cost() (syncs, bytes uint64) { return d.syncs.Load(), d.bytes.Load() }

// Close closes the open store, if any, and the disk.
func (d *Disk) Close() error {
	d.mu.Lock()
	s := d.store
	d.closed = true
	d.mu.Unlock()
	if s == nil {
		return nil
	}
	err := s.Close()
	d.cuts.Wait()
	return err
}

// release unregisters s as the disk's open store, so that Open can succeed again.
func (d *Disk) release(s *Store) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.store == s {
		d.store = nil
	}
}
