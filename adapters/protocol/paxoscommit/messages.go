package paxoscommit

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/kv"
	"nines/bench"
)

// A message is sent between nodes. Its size counts fixed-width fields and one byte for the type.
type message interface {
	wireSize() int
}

// A request asks a participant to prepare its part and to vote.
type request struct {
	commit.Prepare
	floor uint64 // first Seq of the coordinator's current epoch
	wide  bool   // send the vote to all acceptors instead of the first F+1
}

// A refusal tells the coordinator that a participant will never prepare.
type refusal struct {
	from int
	vote *commit.Vote
}

// A ballot0 is the phase 2a message with which a participant proposes Prepared in ballot 0 of its Paxos
// instance.
type ballot0 struct {
	txn        *commit.Txn
	from       int
	low, floor uint64        // the coordinator's range of finished transactions
	found      []bench.Found // results; sent only to the coordinator
}

// A phase1a asks an acceptor for its promise, for all instances of a transaction.
type phase1a struct {
	txn    *commit.Txn
	ballot ballot
}

// A phase1b is a promise, with the values that the acceptor had accepted.
type phase1b struct {
	id     commit.ID
	ballot ballot
	votes  []vote
}

// A phase2a proposes a value for every instance, in a ballot above 0.
type phase2a struct {
	txn      *commit.Txn
	ballot   ballot
	prepared nodeSet // by participant index; the others are Aborted
}

// A phase2b says that an acceptor has accepted values for all instances.
type phase2b struct {
	id     commit.ID
	ballot ballot
}

// An outpaced message tells a leader that an acceptor has promised a higher ballot.
type outpaced struct {
	id     commit.ID
	ballot ballot
}

// An outcome announces that a transaction committed or aborted.
type outcome struct {
	id     commit.ID
	commit bool
	retry  bool // the transaction aborted, and is retried once its locks are released
}

// An ended message tells coordinators and inquiring acceptors which transactions have durably finished
// at a node.
type ended struct {
	ids      []commit.ID
	reported bool // the node has reported the abort of an in-doubt transaction, so it must not be retried
}

// An inquiry asks whether a transaction has finished at a node.
type inquiry struct{ id commit.ID }

const (
	idSize     = 4 + 8
	typeSize   = 1
	ballotSize = 8
)

func txnSize(t *commit.Txn) int { return idSize + 8 + 8 + 1 + len(t.Participants) }

func (r *request) wireSize() int  { return r.Prepare.WireSize() + 8 + 1 }
func (r *refusal) wireSize() int  { return r.vote.WireSize() }
func (b *ballot0) wireSize() int  { return typeSize + txnSize(b.txn) + 16 + kv.FoundSize(b.found) }
func (p *phase1a) wireSize() int  { return typeSize + txnSize(p.txn) + ballotSize }
func (p *phase1b) wireSize() int  { return typeSize + idSize + ballotSize + len(p.votes)*(ballotSize+1) }
func (p *phase2a) wireSize() int  { return typeSize + txnSize(p.txn) + ballotSize + 8 }
func (p *phase2b) wireSize() int  { return typeSize + idSize + ballotSize }
func (p *outpaced) wireSize() int { return typeSize + idSize + ballotSize }
func (o *outcome) wireSize() int  { return typeSize + idSize + 1 }
func (e *ended) wireSize() int    { return typeSize + 1 + 4 + len(e.ids)*idSize }
func (q *inquiry) wireSize() int  { return typeSize + idSize }

// The String methods format messages for the traces of golden scripts.

func (r *request) String() string {
	if r.wide {
		return r.Prepare.String() + " for all acceptors"
	}
	return r.Prepare.String()
}
func (r *refusal) String() string { return r.vote.String() }
func (b *ballot0) String() string {
	return fmt.Sprintf("2a %v ballot 0: n%d prepared", b.txn.ID, b.txn.Participants[b.from]+1)
}
func (p *phase1a) String() string { return fmt.Sprintf("1a %v ballot %v", p.txn.ID, p.ballot) }
func (p *phase1b) String() string { return fmt.Sprintf("1b %v ballot %v %v", p.id, p.ballot, p.votes) }
func (p *phase2a) String() string {
	return fmt.Sprintf("2a %v ballot %v: %s", p.txn.ID, p.ballot, outcomeName(p.prepared.len() == len(p.txn.Participants)))
}
func (p *phase2b) String() string  { return fmt.Sprintf("2b %v ballot %v", p.id, p.ballot) }
func (p *outpaced) String() string { return fmt.Sprintf("outpaced %v by ballot %v", p.id, p.ballot) }
func (o *outcome) String() string  { return fmt.Sprintf("%s %v", outcomeName(o.commit), o.id) }
func (e *ended) String() string    { return fmt.Sprintf("ended %v", e.ids) }
func (q *inquiry) String() string  { return fmt.Sprintf("over? %v", q.id) }

func outcomeName(committed bool) string {
	if committed {
		return "commit"
	}
	return "abort"
}
