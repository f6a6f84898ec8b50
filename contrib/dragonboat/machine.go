package dragonboat

import (
	"errors"
	"io"

	"github.com/lni/dragonboat/v4/statemachine"
)

// machine is a [statemachine.IConcurrentStateMachine]. With the plain kind, the library would apply no entries while it
// writes a snapshot.
type machine struct{ n *node }

func (m machine) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	m.n.mu.Lock()
	defer m.n.mu.Unlock()
	for _, e := range entries {
		command, reply, err := m.n.state.Apply(e.Index, e.Cmd)
		m.n.waiters.Answer(command.Session, command.Seq, reply, err)
	}
	return entries, nil
}

// Lookup is not used, because [node.read] has the state.
func (machine) Lookup(any) (any, error) { return nil, errors.ErrUnsupported }

func (m machine) PrepareSnapshot() (any, error) {
	m.n.mu.Lock()
	defer m.n.mu.Unlock()
	return m.n.state.Snapshot(), nil
}

func (machine) SaveSnapshot(prepared any, w io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := w.Write(prepared.([]byte))
	return err
}

func (m machine) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	m.n.mu.Lock()
	defer m.n.mu.Unlock()
	return m.n.state.Restore(data)
}

func (machine) Close() error { return nil }
