package hashiraft

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"nines/adapters/disk"
	"nines/bench"
)

// snapshotStore implements [raft.SnapshotStore]. It keeps one snapshot on the node's disk.
type snapshotStore struct {
	disk   *disk.Store
	log    *logStore // tracks the latest snapshot
	token  chan struct{}
	events func(bench.Event)
	// onConfiguration is called with the configuration of each saved snapshot, and its index.
	onConfiguration func(uint64, raft.Configuration)
}

func newSnapshotStore(d *disk.Store, l *logStore, learn func(uint64, raft.Configuration), events func(bench.Event)) *snapshotStore {
	s := &snapshotStore{disk: d, log: l, token: make(chan struct{}, 1), events: events, onConfiguration: learn}
	s.token <- struct{}{}
	return s
}

// encodeSnapshot encodes the length of the metadata (8 bytes), the metadata as JSON, and the state
// machine's snapshot.

func encodeSnapshot(m *raft.SnapshotMeta, state []byte) ([]byte, error) {
	m.Size = int64(len(state))
	head, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	b := make([]byte, 0, 8+len(head)+len(state))
	b = order.AppendUint64(b, uint64(len(head)))
	b = append(b, head...)
	return append(b, state...), nil
}

func decodeSnapshot(b []byte) (*raft.SnapshotMeta, []byte, error) {
	if len(b) < 8 || order.Uint64(b) > uint64(len(b)-8) {
		return nil, nil, fmt.Errorf("snapshot of %d bytes is truncated in its metadata", len(b))
	}
	head, state := b[8:8+order.Uint64(b)], b[8+order.Uint64(b):]
	m := &raft.SnapshotMeta{}
	if err := json.Unmarshal(head, m); err != nil {
		return nil, nil, fmt.Errorf("decode snapshot metadata: %w", err)
	}
	if m.Size != int64(len(state)) {
		return nil, nil, fmt.Errorf("snapshot %s has %d bytes, but its metadata says %d", m.ID, len(state), m.Size)
	}
	return m, state, nil
}

func snapshotName(index, term uint64) string { return fmt.Sprintf("%d-%d", term, index) }

// load reads the snapshot. The metadata is nil if there is none.
func (s *snapshotStore) load() (*raft.SnapshotMeta, []byte, error) {
	index, b, err := s.disk.Snapshot()
	if err != nil {
		return nil, nil, s.log.check(err)
	}
	if index == 0 {
		return nil, nil, nil
	}
	return decodeSnapshot(b)
}

// List implements [raft.SnapshotStore].
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	m, _, err := s.load()
	if m == nil || err != nil {
		return nil, err
	}
	return []*raft.SnapshotMeta{m}, nil
}

// Open implements [raft.SnapshotStore].
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	m, state, err := s.load()
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("open snapshot %s: %w", id, err)
	case m == nil || m.ID != id:
		return nil, nil, fmt.Errorf("open snapshot %s: it has been replaced", id)
	}
	return m, io.NopCloser(bytes.NewReader(state)), nil
}

// Create implements [raft.SnapshotStore].
func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration, configurationIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &snapshotSink{store: s, meta: raft.SnapshotMeta{
		Version:            version,
		ID:                 snapshotName(index, term),
		Index:              index,
		Term:               term,
		Configuration:      configuration,
		ConfigurationIndex: configurationIndex,
	}}, nil
}

// save replaces the snapshot, unless the stored one is newer. That happens if the library installs a
// leader's snapshot while it is still writing its own.
func (s *snapshotStore) save(m *raft.SnapshotMeta, state []byte) error {
	<-s.token
	defer func() { s.token <- struct{}{} }()
	if newest := s.log.newestSnapshot(); m.Index < newest.index {
		return fmt.Errorf("save snapshot %s: a newer snapshot exists, at index %d", m.ID, newest.index)
	}
	b, err := encodeSnapshot(m, state)
	if err == nil {
		err = s.log.check(s.disk.SaveSnapshot(m.Index, b))
	}
	if err != nil {
		return fmt.Errorf("save snapshot %s: %w", m.ID, err)
	}
	s.log.setNewestSnapshot(snapshotID{m.Index, m.Term})
	s.onConfiguration(m.ConfigurationIndex, m.Configuration)
	return nil
}

// snapshotSink buffers a snapshot in memory until it is complete.
type snapshotSink struct {
	store  *snapshotStore
	meta   raft.SnapshotMeta
	state  bytes.Buffer
	own    bool // the node took the snapshot itself
	closed bool
}

func (s *snapshotSink) ID() string { return s.meta.ID }

func (s *snapshotSink) Write(b []byte) (int, error) { return s.state.Write(b) }

// Close saves what was written.
func (s *snapshotSink) Close() error {
	if s.closed {
		return nil
	}
	s.closed = true
	s.reportIfReceived(bench.EventInstalling)
	err := s.store.save(&s.meta, s.state.Bytes())
	if err != nil {
		s.reportIfReceived(bench.EventInstallAborted)
	}
	return err
}

func (s *snapshotSink) reportIfReceived(kind bench.EventKind) {
	if !s.own {
		s.store.events(bench.Event{Kind: kind, Detail: fmt.Sprint(s.meta.Index)})
	}
}

// Cancel drops what was written.
func (s *snapshotSink) Cancel() error {
	s.closed = true
	return nil
}
