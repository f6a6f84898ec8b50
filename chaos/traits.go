package chaos

import "nines/bench"

// Traits is what a kind of fault declares beyond its syntax and its documentation.
type Traits struct {
	Group  string // its heading in the list of faults
	Class  bench.FaultClass
	Search Search
	// ImplementedBy reports whether the site of a real server has the interface of the fault. It is nil
	// for a fault that only a cluster can provide.
	ImplementedBy func(site any) bool
}

// A Search says how nines explore generates a kind of fault. The zero value leaves the kind out.
type Search struct {
	// Weight is how often a trial enables the kind. Studies of failures in production find that most need
	// only a crash or a partition, so those have more.
	Weight   int
	MinNodes int // the smallest cluster that it applies to
	Role     SearchRole
	// Args draws the text between the fault's parentheses. It is nil for a [RoleModifier].
	Args func(*Draw) string
}

// Included reports whether a search can use the kind.
func (s Search) Included() bool { return s.Args != nil || s.Role&RoleModifier != 0 }

// A SearchRole is a set of properties of a kind of fault in a search.
type SearchRole uint16

// The properties.
const (
	RoleProcess    SearchRole = 1 << iota // it stops nodes
	RoleCut                               // its only effect is to cut links, which the trial records
	RoleSustained                         // the system keeps working, so it may last for a whole trial
	RolePersistent                        // a liveness trial may leave it in place
	RoleClock                             // it changes a clock
	RoleMembership                        // it changes which nodes make a majority
	RoleDisk                              // a node may exit because of it
	RoleFsync                             // it only delays fsync
	RoleModifier                          // it is not injected by itself
	RoleResharding                        // it moves keys between shards, and stops no node
	RoleCPU                               // it limits CPU time, so nodes may be overloaded
)
