package raftkv

import (
	"encoding/json"
	"errors"
	"io"
	"os"

	"github.com/hashicorp/raft"
)

// A store keeps Raft's log and votes in memory, and appends every change to a journal. To stay short, it never calls
// fsync and never compacts the journal, so it survives the crash of a process, but not a power loss.
type store struct {
	*raft.InmemStore
	journal *os.File
}

// A change is one record of the journal.
type change struct {
	Entries []*raft.Log `json:",omitempty"`
	Delete  *[2]uint64  `json:",omitempty"`
	Key     []byte      `json:",omitempty"`
	Bytes   []byte      `json:",omitempty"`
	Number  *uint64     `json:",omitempty"`
}

func openStore(path string) (*store, error) {
	journal, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	s := &store{InmemStore: raft.NewInmemStore(), journal: journal}
	for records := json.NewDecoder(journal); err == nil; {
		var c change
		if err = records.Decode(&c); err == nil {
			err = s.apply(c)
		}
	}
	if err != io.EOF {
		return nil, errors.Join(err, journal.Close())
	}
	return s, nil
}

func (s *store) apply(c change) error {
	switch {
	case c.Delete != nil:
		return s.InmemStore.DeleteRange(c.Delete[0], c.Delete[1])
	case c.Number != nil:
		return s.InmemStore.SetUint64(c.Key, *c.Number)
	case c.Key != nil:
		return s.InmemStore.Set(c.Key, c.Bytes)
	}
	return s.InmemStore.StoreLogs(c.Entries)
}

func (s *store) record(c change) error {
	if err := json.NewEncoder(s.journal).Encode(c); err != nil {
		return err
	}
	return s.apply(c)
}

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *store) StoreLogs(entries []*raft.Log) error { return s.record(change{Entries: entries}) }

func (s *store) DeleteRange(from, to uint64) error {
	return s.record(change{Delete: &[2]uint64{from, to}})
}

func (s *store) Set(key, value []byte) error { return s.record(change{Key: key, Bytes: value}) }

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.record(change{Key: key, Number: &value})
}

func (s *store) Close() error { return s.journal.Close() }
