package epaxos

import (
	"fmt"
	"maps"
	"slices"

	"nines/adapters/disk"
	"nines/adapters/replica/step"
)

// The kinds of log records. None has an index, so a compaction replaces them all.
const (
	recordInstance    byte = iota + 1 // the latest state of an instance; only the first record has the command
	recordReservation                 // an index of this node's row
)

// A reservation lets a node send a proposal during its own fsync, as a Raft leader does. After a restart, the node
// assumes that it has proposed unknown commands in all reserved instances, and recovers them.
type reservation struct{ logged, durable uint64 }

// minReserved is the number of proposals that an idle node can send at once.
const minReserved = 8

// reserve keeps the reservation ahead of the proposals, by more if more are in flight.
func (n *node) reserve() {
	own := &n.rows[n.self]
	index := own.top + minReserved + min(own.top-own.decided, uint64(n.requests.unanswered))
	if index <= n.reservation.logged {
		return
	}
	n.reservation.logged = index
	n.out.Records = append(n.out.Records, n.reservation.record())
	n.flush() // proposals that wait for this fsync must leave before those that it permits
	n.out.After = append(n.out.After, step.Message{Peer: n.self, Body: reserved(index)})
}

// rejoining reports whether instances from before a restart are still undecided. Any command that this node proposed or
// voted for would have to wait for them, so it does neither.
func (n *node) rejoining() bool { return n.rows[n.self].decided < n.rows[n.self].floor }

func (r reservation) record() disk.Record {
	return disk.Record{Kind: recordReservation, Data: appendNumbers(nil, r.logged)}
}

// log appends the state of an instance to the log.
func (n *node) log(in *instance) {
	s := in.stored()
	if in.logged {
		s.payload = nil
	}
	in.logged = in.command != nil
	n.out.Records = append(n.out.Records, s.record())
}

// Recover implements [step.Machine].
func (n *node) Recover(s step.Stable) error {
	if s.Index > 0 {
		if err := n.merge(s.Snapshot); err != nil {
			return fmt.Errorf("epaxos: restore snapshot %d: %w", s.Index, err)
		}
		n.snapshots = snapshots{index: s.Index, latest: s.Snapshot}
	}
	if err := n.replay(s.Records); err != nil {
		return fmt.Errorf("epaxos: replay the log: %w", err)
	}
	if last := n.reservation.logged; last > 0 {
		// The next instance was never sent, so it becomes a no-op, which gives the other nodes the same floor.
		own := &n.rows[n.self]
		own.floor = max(own.floor, last+1)
		own.top = max(own.top, own.floor)
	}
	n.executeReady()
	return nil
}

func (n *node) replay(records []disk.Record) error {
	latest := map[id]storedInstance{}
	for k, record := range records {
		r := newReader(record.Data, len(n.rows))
		switch record.Kind {
		case recordReservation:
			n.reservation.logged = max(n.reservation.logged, r.index())
		case recordInstance:
			s := r.instance()
			if len(s.payload) == 0 {
				s.payload = latest[s.id].payload
			}
			latest[s.id] = s
		default:
			r.Failf("unknown kind %d", record.Kind)
		}
		if err := r.Err(); err != nil {
			return fmt.Errorf("record %d: %w", k+1, err)
		}
	}
	for _, i := range slices.SortedFunc(maps.Keys(latest), id.compare) {
		if err := n.restore(latest[i]); err != nil {
			return err
		}
	}
	return nil
}

// restore sets the state of an instance, unless it is committed.
func (n *node) restore(s storedInstance) error {
	in := n.instance(s.id)
	if in == nil || in.phase == committed {
		return nil
	}
	if err := n.learn(in, s.payload); err != nil {
		return err
	}
	if in.command == nil && !s.deps.noop() {
		return fmt.Errorf("instance %d of row %d has dependencies but no command", s.index, s.row)
	}
	in.vote = s.vote
	if s.phase == committed {
		n.commit(in, s.deps)
	}
	return nil
}
