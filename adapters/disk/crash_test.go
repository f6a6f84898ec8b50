package disk

import (
	"fmt"
	"testing"
)

// The process crashes at each operation, in turn, of a log that rolls segments, compacts and takes
// snapshots. The medium keeps either only synced data or everything. The log must reopen, hold
// everything acknowledged, and match some point in its history.
func TestCrashAtEveryOperation(t *testing.T) {
	for _, keeps := range []string{"what was synced", "everything"} {
		t.Run(keeps, func(t *testing.T) {
			n := 0
			for ; crashAfter(t, n, keeps == "everything"); n++ {
			}
			if n < 60 {
				t.Errorf("only %d operations: the history is too short", n)
			}
		})
	}
}

// history records what the store has acknowledged to the test.
type history struct {
	promised uint64 // the highest index that is durable
	snapshot uint64 // the last snapshot that was saved
	saving   uint64 // the snapshot that may have been saved
	term     uint64 // the durable term
	writing  uint64 // the term that may be durable
}

// run appends entries 1 to 24, each with a hard state record, and periodically takes a snapshot and
// compacts.
func (h *history) run(s *Store) error {
	hard := func(term uint64) Record { return Record{Kind: 2, Data: fmt.Append(nil, term)} }
	for i := uint64(1); i <= 24; i++ {
		h.writing = i
		if err := s.Append(rec(i), hard(i)); err != nil {
			return err
		}
		if i%2 == 0 {
			if err := s.Sync(); err != nil {
				return err
			}
			h.promised, h.term = i, i
		}
		if i%8 == 0 {
			h.saving = i
			if err := s.SaveSnapshot(i, fmt.Append(nil, i)); err != nil {
				return err
			}
			h.snapshot = i
			if err := s.Compact(i-2, hard(i)); err != nil {
				return err
			}
		}
	}
	return s.Close()
}

// crashAfter crashes the process after n operations, and reports whether the run got that far.
func crashAfter(t *testing.T, n int, keepsAll bool) bool {
	memory := newMemory()
	vol := &failingVolume{volume: memory, left: n, err: fmt.Errorf("died after %d operations", n)}
	d := newDisk(Config{SegmentBytes: 120}, vol)
	var h history
	s, err := d.Open()
	if err == nil {
		err = h.run(s)
	}
	died := err != nil
	if keepsAll {
		do(t, memory.sync())
		for _, n := range memory.live {
			n.synced = n.size
		}
	}
	do(t, d.Crash())

	vol.left = neverFails
	if s, err = d.Open(); err != nil {
		t.Fatalf("died after %d operations: %v", n, err)
	}
	index, data, err := s.Snapshot()
	if err != nil || index != h.snapshot && index != h.saving || index > 0 && string(data) != fmt.Sprint(index) {
		t.Fatalf("died after %d operations: snapshot %d, %q, %v; want %d or %d", n, index, data, err, h.snapshot, h.saving)
	}
	last, term := uint64(0), ""
	for i, r := range replay(t, s) {
		switch {
		case r.Index == 0:
			term = string(r.Data)
		case i > 0 && last > 0 && r.Index != last+1:
			t.Fatalf("died after %d operations: entry %d after %d", n, r.Index, last)
		case last == 0 && r.Index > index+1:
			t.Fatalf("died after %d operations: the log begins at %d, the snapshot ends at %d", n, r.Index, index)
		}
		last = max(last, r.Index)
	}
	if last < h.promised && index < h.promised {
		t.Fatalf("died after %d operations: entries to %d, snapshot %d; promised %d", n, last, index, h.promised)
	}
	if h.term > 0 && term < fmt.Sprint(h.term) && len(term) <= len(fmt.Sprint(h.term)) {
		t.Fatalf("died after %d operations: hard state %q, promised %d", n, term, h.term)
	}
	do(t, s.Append(rec(last+1)))
	do(t, d.Close())
	return died
}

// A node relies on the snapshot that it finds after a crash of its process, so a later power loss must keep that.
func TestRecoveredSnapshotIsDurable(t *testing.T) {
	snapshotOf := func(d *Disk) uint64 {
		index, _, err := open(t, d).Snapshot()
		do(t, err)
		return index
	}
	for n := 0; ; n++ {
		memory := newMemory()
		vol := &failingVolume{volume: memory, left: neverFails, err: fmt.Errorf("died after %d operations", n)}
		s := open(t, newDisk(Config{}, vol))
		vol.left = n
		if s.SaveSnapshot(8, []byte("state")) == nil {
			return
		}
		restarted := newDisk(Config{}, memory)
		recovered := snapshotOf(restarted)
		do(t, restarted.Crash())
		if kept := snapshotOf(restarted); kept != recovered {
			t.Errorf("died after %d operations: recovered snapshot %d, but a power loss left %d", n, recovered, kept)
		}
	}
}
