package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/hashicorp/raft"
)

// A change is one call that modifies the log or the stable store.
type change struct {
	Logs       []*raft.Log `json:",omitempty"`
	From, To   uint64      `json:",omitempty"`
	Key, Value []byte      `json:",omitempty"`
	Number     *uint64     `json:",omitempty"`
}

// store is the library's in-memory store behind a file, with one fsync per change.
type store struct {
	*raft.InmemStore
	mu   sync.Mutex
	file *os.File
}

func openStore(name string) (*store, error) {
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	s := &store{InmemStore: raft.NewInmemStore(), file: file}
	changes := json.NewDecoder(file)
	for {
		var c change
		switch err := changes.Decode(&c); {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF): // a crash may have cut the last change short
			return s, file.Truncate(changes.InputOffset())
		case err != nil:
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
		if err := s.apply(c); err != nil {
			return nil, err
		}
	}
}

func (s *store) apply(c change) error {
	switch {
	case c.Logs != nil:
		return s.InmemStore.StoreLogs(c.Logs)
	case c.Number != nil:
		return s.InmemStore.SetUint64(c.Key, *c.Number)
	case c.Key != nil:
		return s.InmemStore.Set(c.Key, c.Value)
	}
	return s.InmemStore.DeleteRange(c.From, c.To)
}

func (s *store) write(c change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := json.NewEncoder(s.file).Encode(c); err != nil {
		return err
	}
	if err := s.file.Sync(); err != nil {
		return err
	}
	return s.apply(c)
}

func (s *store) StoreLog(l *raft.Log) error           { return s.StoreLogs([]*raft.Log{l}) }
func (s *store) StoreLogs(logs []*raft.Log) error     { return s.write(change{Logs: logs}) }
func (s *store) DeleteRange(from, to uint64) error    { return s.write(change{From: from, To: to}) }
func (s *store) Set(key, value []byte) error          { return s.write(change{Key: key, Value: value}) }
func (s *store) SetUint64(key []byte, n uint64) error { return s.write(change{Key: key, Number: &n}) }
