package hashiraft

import (
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
)

// fsm implements [raft.BatchingFSM] on top of package kv.
type fsm struct {
	onApplied func([]applied) // completes the calls that wait for these commands
	events    func(bench.Event)

	mu sync.RWMutex // held while a whole batch is applied
	kv *kv.State
	// The configuration as of the last applied entry, and its log index.
	conf      raft.Configuration
	confIndex uint64

	index     atomic.Uint64 // index of the last applied entry, readable without mu
	awaited   atomic.Bool   // a goroutine is blocked in wait
	appliedCh chan struct{} // wakes the goroutine that is blocked in wait; capacity 1

	done         []applied // results of the current batch
	nilResponses []any     // returned by ApplyBatch and never read
}

func newFSM(answer func([]applied), events func(bench.Event)) *fsm {
	return &fsm{onApplied: answer, events: events, kv: kv.New(), appliedCh: make(chan struct{}, 1)}
}

// ApplyBatch implements [raft.BatchingFSM].
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	f.done = f.done[:0]
	f.mu.Lock()
	for _, l := range logs {
		if l.Type != raft.LogCommand {
			f.kv.Advance(l.Index)
			if l.Type == raft.LogConfiguration {
				f.conf, f.confIndex = raft.DecodeConfiguration(l.Data), l.Index
			}
			continue
		}
		c, reply, err := f.kv.Apply(l.Index, l.Data)
		f.done = append(f.done, applied{l.Term, c.Session, c.Seq, reply, err})
	}
	f.index.Store(f.kv.Applied())
	f.mu.Unlock()
	f.notifyApplied()
	f.onApplied(f.done)
	for len(f.nilResponses) < len(logs) {
		f.nilResponses = append(f.nilResponses, nil)
	}
	return f.nilResponses[:len(logs)]
}

func (f *fsm) notifyApplied() {
	if !f.awaited.Load() {
		return
	}
	select {
	case f.appliedCh <- struct{}{}:
	default:
	}
}

// wait blocks until index is applied. It returns false if stop or lost is closed first. Only one
// goroutine may call it.
func (f *fsm) wait(index uint64, stop, lost <-chan struct{}) bool {
	f.awaited.Store(true)
	defer f.awaited.Store(false)
	for f.index.Load() < index {
		select {
		case <-f.appliedCh:
		case <-lost:
			return false
		case <-stop:
			return false
		}
	}
	return true
}

// Apply implements [raft.FSM].
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// setConfiguration adopts a snapshot's configuration if it is newer than the current one.
func (f *fsm) setConfiguration(index uint64, c raft.Configuration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if index > f.confIndex {
		f.conf, f.confIndex = c, index
	}
}

// voters returns the voters of the last applied configuration.
func (f *fsm) voters() (all []replica.Member) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	for _, s := range f.conf.Servers {
		if s.Suffrage == raft.Voter {
			all = append(all, memberOf(s))
		}
	}
	return all
}

func (f *fsm) read(key uint64) bench.Reply {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.kv.Read(key)
}

// state returns the index of the last applied entry and the state machine's digest at that index.
func (f *fsm) state() (index, digest uint64) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.kv.Applied(), f.kv.Digest()
}

// Snapshot implements [raft.FSM]. It encodes the state immediately, which blocks applies until it
// returns.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return &fsmSnapshot{index: f.kv.Applied(), state: f.kv.Snapshot(), events: f.events}, nil
}

// Restore implements [raft.FSM].
func (f *fsm) Restore(r io.ReadCloser) error {
	b, err := io.ReadAll(r)
	if err != nil {
		return fmt.Errorf("read a snapshot: %w", err)
	}
	if err := f.restore(b); err != nil {
		return fmt.Errorf("restore a snapshot: %w", err)
	}
	f.notifyApplied()
	f.events(bench.Event{Kind: bench.EventInstalled, Detail: strconv.FormatUint(f.index.Load(), 10)})
	return nil
}

func (f *fsm) restore(b []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.kv.Restore(b); err != nil {
		return err
	}
	f.index.Store(f.kv.Applied())
	return nil
}

// fsmSnapshot is an encoded state.
type fsmSnapshot struct {
	index  uint64
	state  []byte
	events func(bench.Event)
}

// Persist implements [raft.FSMSnapshot].
func (s *fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	if to, ok := sink.(*snapshotSink); ok {
		to.own = true
	}
	if _, err := sink.Write(s.state); err != nil {
		return fmt.Errorf("write a snapshot: %w", err)
	}
	if err := sink.Close(); err != nil {
		return fmt.Errorf("write a snapshot: %w", err)
	}
	s.events(bench.Event{Kind: bench.EventSnapshot, Detail: strconv.FormatUint(s.index, 10)})
	return nil
}

// Release implements [raft.FSMSnapshot].
func (s *fsmSnapshot) Release() {}
