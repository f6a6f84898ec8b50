package threepc

import (
	"fmt"

	"nines/adapters/commit"
)

// Protocol messages, in addition to [commit.Prepare] and [commit.Vote].
type (
	// precommit tells a participant that all voted yes. It responds with its state.
	precommit struct{ ID commit.ID }
	// decision announces a transaction's outcome.
	decision struct {
		ID       commit.ID
		Commit   bool
		Retry    bool // an abort after a lock conflict; the transaction will be retried
		ReadOnly bool // the transaction is read-only, so no acknowledgement is needed
	}
	// ack tells the coordinator that a participant will not ask for the outcome again.
	ack struct{ ID commit.ID }
	// query requests a node's state for a transaction.
	query struct {
		ID          commit.ID
		Participant bool // the receiver is a participant; otherwise it is only the coordinator
	}
	// report answers a query or a precommit.
	report struct {
		ID        commit.ID
		State     state
		Recovered bool // the participant has restarted since it prepared
	}
)

// state is a node's state for a transaction, named as in Skeen's paper. The initial state (q) is never
// reported, because a participant that has not prepared aborts when it is queried.
type state byte

const (
	stateWait      state = 'w' // prepared, and has voted yes
	statePrecommit state = 'p'
	stateAborted   state = 'a'
	stateCommitted state = 'c'
	stateUndecided state = '+' // the coordinator is up and has not decided
	stateUnknown   state = '-' // a non-participating coordinator that does not know the transaction
)

func (p precommit) String() string { return fmt.Sprintf("precommit(%v)", p.ID) }
func (a ack) String() string       { return fmt.Sprintf("ack(%v)", a.ID) }
func (q query) String() string     { return fmt.Sprintf("query(%v)", q.ID) }

func (d decision) String() string {
	switch {
	case d.Commit:
		return fmt.Sprintf("commit(%v)", d.ID)
	case d.Retry:
		return fmt.Sprintf("abort(%v), to begin again", d.ID)
	}
	return fmt.Sprintf("abort(%v)", d.ID)
}

func (r report) String() string {
	if r.Recovered {
		return fmt.Sprintf("state(%v) %c, has been down", r.ID, r.State)
	}
	return fmt.Sprintf("state(%v) %c", r.ID, r.State)
}

// Messages to self, delivered after an fsync.
type (
	preparedDurable     struct{ local *commit.Local }
	precommittedDurable struct {
		local *commit.Local
		to    int // node to which the precommit is acknowledged
	}
	// endDurable is delivered once an outcome that this node decided by termination is durable.
	endDurable struct {
		txn      *commit.Txn
		decision decision
	}
	// ownDurable is delivered once the outcome of the coordinator's own part is durable.
	ownDurable struct{ id commit.ID }
)

// Values of [commit.Local.Protocol].
const (
	voted            byte = 1 + iota // the part's prepare record is durable
	precommitPending                 // the part's precommit record is not yet durable
	precommitted                     // the part's precommit record is durable
)
