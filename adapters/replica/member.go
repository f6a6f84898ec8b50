package replica

import (
	"context"
	"fmt"
	"slices"
)

// A Member is one incarnation of a node. A node that has lost its disk has forgotten its votes and
// acknowledgements, so a majority that relied on them might not intersect the next one. It must
// therefore rejoin as a different member.
type Member struct {
	Node string
	Life uint64 // number of earlier incarnations; 0 for the first
}

// String formats the member as "n2" or, for its second incarnation, "n2#2".
func (m Member) String() string {
	if m.Life == 0 {
		return m.Node
	}
	return fmt.Sprintf("%s#%d", m.Node, m.Life+1)
}

// A Change is a requested membership change. Either list may be empty, and a part that is already in
// effect is not an error.
type Change struct {
	Remove, Add []Member // added members become voters immediately
}

// Next returns the next step of the change, given the current voters: a member to remove or, once all
// are removed, a member to add. It returns the zero Member if nothing is left to do.
func (c Change) Next(members []Member) (m Member, add bool) {
	for _, m := range c.Remove {
		if slices.Contains(members, m) {
			return m, false
		}
	}
	for _, m := range c.Add {
		if !slices.Contains(members, m) {
			return m, true
		}
	}
	return Member{}, false
}

// Done reports whether the change is in effect, given the current voters.
func (c Change) Done(members []Member) bool {
	next, _ := c.Next(members)
	return next == Member{}
}

// A Reconfigurer is a replica that supports membership changes while it runs.
type Reconfigurer interface {
	// Reconfigure makes the change on the leader, and returns all voters once it is committed. A node
	// that is not the leader returns a *bench.NotLeaderError. After any other error the change may still
	// take effect, and it is safe to retry.
	Reconfigure(ctx context.Context, c Change) ([]Member, error)
}

// A Transferrer is a replica that supports leadership transfer.
type Transferrer interface {
	// TransferLeader starts a transfer and does not wait for it. A node that is not the leader returns a
	// *bench.NotLeaderError. If the target is not a voter, the leader returns any other error at once.
	TransferLeader(to string) error
}
