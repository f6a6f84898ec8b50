package raftkv

import (
	"encoding/json"
	"errors"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// A command sets a key. Without a key, it changes nothing.
type command struct{ Key, Value string }

// state implements [raft.FSM].
type state struct {
	mu     sync.Mutex
	values map[string]string
}

func (s *state) get(key string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[key]
}

func (s *state) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil || c.Key == "" {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[c.Key] = c.Value
	return nil
}

func (s *state) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

func (s *state) Restore(r io.ReadCloser) error {
	values := make(map[string]string)
	if err := json.NewDecoder(r).Decode(&values); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values = values
	return nil
}

// snapshot implements [raft.FSMSnapshot].
type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}
