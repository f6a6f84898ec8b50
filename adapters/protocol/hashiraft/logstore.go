package hashiraft

import (
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"nines/adapters/disk"
)

// logStore implements [raft.LogStore] and [raft.StableStore]. It keeps all uncompacted entries in
// memory, so only recover reads the disk.
//
// The entries are contiguous. If an installed snapshot leaves a gap before the next entry, the entries
// before the gap are dropped, because the snapshot covers them.
//
// A disk error calls failed, which stops the node's network traffic. The entries being stored stay in
// memory, unsynced, because the library runs a little longer and panics if it cannot find what it just
// appended.
type logStore struct {
	disk   *disk.Store
	failed func(error)
	stores storeActivity

	// token grants the right to append to the on-disk log. It is a channel because its holder may wait
	// for the disk, and blocking on a mutex would stop virtual time.
	token   chan struct{}
	scratch []byte        // guarded by token
	records []disk.Record // guarded by token

	mu      sync.RWMutex // guards the fields below; never held during I/O
	entries entries
	stable  map[string][]byte
	snap    snapshotID // the newest snapshot on disk
}

type snapshotID struct{ index, term uint64 }

func newLogStore(d *disk.Store, failed func(error)) *logStore {
	l := &logStore{disk: d, failed: failed, token: make(chan struct{}, 1), stable: make(map[string][]byte)}
	l.token <- struct{}{}
	return l
}

// check reports a disk error to the node, and returns it.
func (l *logStore) check(err error) error {
	if err != nil {
		l.failed(err)
	}
	return err
}

// FirstIndex implements [raft.LogStore].
func (l *logStore) FirstIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.entries.empty() {
		return 0, nil
	}
	return l.entries.first, nil
}

// LastIndex implements [raft.LogStore].
func (l *logStore) LastIndex() (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.entries.empty() {
		return 0, nil
	}
	return l.entries.next - 1, nil
}

// GetLog implements [raft.LogStore].
//
// It always returns an entry at the latest snapshot's index, if only with its term. Otherwise a response
// that is lost just after a snapshot install causes a livelock: the leader resends the entries after the
// snapshot, the follower cannot find the preceding entry, and the leader sends the same snapshot again.
func (l *logStore) GetLog(index uint64, log *raft.Log) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	switch {
	case l.entries.has(index):
		e := l.entries.at(index)
		*log = raft.Log{Index: index, Term: e.term, Type: e.kind, Data: e.data}
	case index == l.snap.index && index > 0:
		*log = raft.Log{Index: index, Type: raft.LogNoop}
	default:
		return raft.ErrLogNotFound
	}
	if index == l.snap.index {
		log.Term = l.snap.term // the snapshot overrides a conflicting entry
	}
	return nil
}

// lastForMachine returns the index of the last command or configuration entry at or before index. The
// library passes only those entries to the state machine. Compacted entries count as applied.
func (l *logStore) lastForMachine(index uint64) uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for l.entries.has(index) {
		if k := l.entries.at(index).kind; k == raft.LogCommand || k == raft.LogConfiguration {
			break
		}
		index--
	}
	return index
}

// StoreLog implements [raft.LogStore].
func (l *logStore) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

// StoreLogs implements [raft.LogStore]: the entries are durable when it returns.
func (l *logStore) StoreLogs(logs []*raft.Log) error {
	l.stores.begin()
	defer l.stores.end()
	<-l.token
	err := l.append(logs)
	l.token <- struct{}{}
	if err == nil {
		err = l.disk.Sync()
	}
	if l.check(err) != nil {
		return fmt.Errorf("store entries %d to %d: %w", logs[0].Index, logs[len(logs)-1].Index, err)
	}
	return nil
}

// append adds the entries to memory and to the on-disk log. The caller must hold the token.
func (l *logStore) append(logs []*raft.Log) error {
	l.scratch, l.records = l.scratch[:0], l.records[:0]
	l.mu.Lock()
	for _, log := range logs {
		e := entry{log.Term, log.Data, log.Type}
		l.entries.put(log.Index, e)
		from := len(l.scratch)
		l.scratch = appendEntry(l.scratch, &e)
		l.records = append(l.records, disk.Record{Kind: recordEntry, Index: log.Index, Data: l.scratch[from:]})
	}
	l.mu.Unlock()
	return l.disk.Append(l.records...)
}

// DeleteRange implements [raft.LogStore]. The library deletes either a prefix
// that a snapshot covers, or a suffix in conflict with a leader's log.
func (l *logStore) DeleteRange(from, to uint64) error {
	<-l.token
	defer func() { l.token <- struct{}{} }()
	l.mu.Lock()
	if to <= l.snap.index {
		l.entries.release(to + 1)
		head := l.head()
		l.mu.Unlock()
		if err := l.check(l.disk.Compact(to, head...)); err != nil {
			return fmt.Errorf("compact the log up to %d: %w", to, err)
		}
		return nil
	}
	l.entries.truncate(from)
	l.mu.Unlock()
	if err := l.check(l.disk.Append(truncateRecord(from))); err != nil { // the truncation is synced together with the entries that follow it
		return fmt.Errorf("truncate the log at %d: %w", from, err)
	}
	return nil
}

// head returns the records that a new log segment must carry over. l.mu must be held.
func (l *logStore) head() []disk.Record {
	head := []disk.Record{boundsRecord(l.entries.first, l.entries.next)}
	for key, value := range l.stable {
		head = append(head, stableRecord(key, value))
	}
	return head
}

func (l *logStore) newestSnapshot() snapshotID {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.snap
}

func (l *logStore) setNewestSnapshot(s snapshotID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.snap = s
}
