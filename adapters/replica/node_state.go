package replica

import (
	"fmt"
	"strconv"

	"nines/bench"
)

// Apply applies a committed entry of the log, and completes the call that waits for it on this node. The command is the
// encoding of a [Call.Command], or empty for an entry that changes nothing. Apply does not retain it.
//
// An entry whose index was applied already is ignored. If the library gives no index, pass 0, and the node numbers the
// entries itself. All nodes must then apply each entry exactly once, whether directly or as part of a snapshot.
func (n *Node) Apply(index uint64, command []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if index == 0 {
		index = n.state.Applied() + 1
	}
	if len(command) == 0 {
		n.state.Advance(index)
		return
	}
	n.env.Meter.Commands(1)
	before := n.state.Digest()
	applied, reply, err := n.state.Apply(index, command)
	if after := n.state.Digest(); after != before && n.env.Trace != nil {
		n.env.Trace(index, before, after)
	}
	n.commands.Answer(applied.Session, applied.Seq, reply, err)
}

// Snapshot encodes the state machine, and reports that the node took a snapshot.
func (n *Node) Snapshot() []byte {
	n.mu.Lock()
	defer n.mu.Unlock()
	snapshot := n.state.Snapshot()
	n.report(bench.Event{Kind: bench.EventSnapshot, Detail: strconv.FormatUint(n.state.Applied(), 10)})
	return snapshot
}

// Restore replaces the state machine with the result of a [Node.Snapshot]. It reports no installation, because the snapshot
// may be the node's own, from before a restart. A snapshot that is older than the state is a violation, which it reports.
// On error the state is unchanged.
func (n *Node) Restore(snapshot []byte) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	before := n.state.Applied()
	err := n.state.Restore(snapshot)
	if after := n.state.Applied(); after < before {
		n.report(bench.Event{Kind: bench.EventRewound, Detail: fmt.Sprintf("from %d to %d", before, after)})
	}
	return err
}

// Install returns the result of save, which makes a snapshot from another node durable. It reports the events that count
// and time such a state transfer. The index is the last one that the snapshot covers.
func (n *Node) Install(index uint64, save func() error) error {
	detail := strconv.FormatUint(index, 10)
	n.report(bench.Event{Kind: bench.EventInstalling, Detail: detail})
	if err := save(); err != nil {
		n.report(bench.Event{Kind: bench.EventInstallAborted, Detail: detail})
		return err
	}
	n.report(bench.Event{Kind: bench.EventInstalled, Detail: detail})
	return nil
}

// Status implements [Replica]. It gives the last applied index as the commit index too.
func (n *Node) Status() bench.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.stopped() {
		return bench.Status{}
	}
	applied := n.state.Applied()
	return bench.Status{Up: true, Leader: n.leader, Term: n.term, Committed: applied, Applied: applied, Digest: n.state.Digest()}
}
