package hashiraft

import (
	"fmt"

	"nines/adapters/disk"
)

// recover replays the on-disk log. snap is the snapshot on the same disk.
func (l *logStore) recover(snap snapshotID) error {
	l.snap = snap
	if err := l.disk.Replay(l.replay); err != nil {
		return fmt.Errorf("replay the log: %w", err)
	}
	if !l.entries.empty() && l.entries.first > snap.index+1 {
		return fmt.Errorf("the log starts at index %d, but the snapshot ends at %d: entries are missing", l.entries.first, snap.index)
	}
	return nil
}

func (l *logStore) replay(r disk.Record) error {
	switch r.Kind {
	case recordEntry:
		e, err := decodeEntry(r.Data)
		if err != nil {
			return err
		}
		l.entries.put(r.Index, e)
	case recordTruncate:
		n, err := decodeIndexes(r.Data, 1)
		if err != nil {
			return err
		}
		l.entries.truncate(n[0])
	case recordBounds:
		n, err := decodeIndexes(r.Data, 2)
		if err != nil {
			return err
		}
		l.entries.truncate(n[1])
		l.entries.release(n[0])
	case recordStable:
		key, value, err := decodeStable(r.Data)
		if err != nil {
			return err
		}
		l.stable[key] = value
	default:
		return fmt.Errorf("record of unknown kind %d", r.Kind)
	}
	return nil
}
