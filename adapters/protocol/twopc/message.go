package twopc

import (
	"fmt"

	"nines/adapters/commit"
)

// Protocol messages, in addition to [commit.Prepare] and [commit.Vote].
type (
	// decision gives a participant a transaction's outcome. It comes from the coordinator, or from
	// another participant in response to an inquiry.
	decision struct {
		ID     commit.ID
		Commit bool
		Retry  bool // an abort after a lock conflict; the transaction will be retried
	}
	// ack tells the coordinator that a participant will not ask for the outcome again.
	ack struct{ ID commit.ID }
	// inquiry asks the coordinator, and later also the other participants, for a transaction's outcome.
	inquiry struct{ ID commit.ID }
)

// IsInquiry reports whether a message asks for the outcome of a transaction.
func IsInquiry(message any) bool {
	_, is := message.(inquiry)
	return is
}

func (d decision) String() string {
	if d.Commit {
		return fmt.Sprintf("commit(%v)", d.ID)
	}
	if d.Retry {
		return fmt.Sprintf("abort(%v), to begin again", d.ID)
	}
	return fmt.Sprintf("abort(%v)", d.ID)
}

func (a ack) String() string     { return fmt.Sprintf("ack(%v)", a.ID) }
func (i inquiry) String() string { return fmt.Sprintf("inquiry(%v)", i.ID) }

// Messages to self, delivered after an fsync.
type (
	preparedDurable struct{ local *commit.Local }
	decidedDurable  struct{ open *commit.Open }
)

// voted is the value of [commit.Local.Protocol] once a participant's prepare record is durable.
const voted byte = 1
