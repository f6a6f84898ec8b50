package sim

import (
	"fmt"
	"strings"
	"time"

	"nines/adapters/replica/step"
)

// Kind is the type of an [Action].
type Kind string

// The kinds of actions.
const (
	Deliver Kind = "deliver" // a message arrives
	Force   Kind = "force"   // an fsync completes
	Save    Kind = "save"    // a snapshot becomes durable
)

// An Action is a pending event in the simulation.
type Action struct {
	ID      int // in order of creation, from 1
	Kind    Kind
	Node    int          // index of the node at which it happens
	Message step.Message // for Deliver; its Peer is the sender

	after   []step.Message // for Force: the messages to send once the fsync completes
	compact *step.Compact  // for Force: the compaction to run once the fsync completes
	snap    *step.Snapshot // for Save: the snapshot being saved

	at    time.Duration // virtual time at which Run executes the action
	order int           // breaks ties between equal times
	do    func()        // set for Run's own timers instead of a Kind
}

// describe formats a message body with its String method, or else as its type and fields.
func describe(body any) string {
	if s, ok := body.(fmt.Stringer); ok {
		return s.String()
	}
	name := fmt.Sprintf("%T", body)
	if _, unqualified, ok := strings.CutLast(name, "."); ok {
		name = unqualified
	}
	return name + strings.TrimPrefix(fmt.Sprintf("%+v", body), "&")
}
