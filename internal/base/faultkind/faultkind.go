// Package faultkind has the parts of a fault's declaration that other packages read. The declarations
// themselves are in package chaos.
//
// The analysis may not import chaos, so it calls [ClassOf] and [SignatureOf], whose tables are generated from them.
package faultkind

// Traits is what a kind of fault declares beyond its syntax and its documentation.
type Traits struct {
	Group  string // its heading in the list of faults
	Class  Class
	Search Search
	// ImplementedBy reports whether the site of a real server has the interface of the fault. It is nil
	// for a fault that only a cluster can provide.
	ImplementedBy func(site any) bool
}

// A Class is what the analysis assumes about the effect of a kind of fault. The zero value stands for a
// fault under which every process keeps running and may serve.
type Class struct {
	Restart  Restart
	Disables bool // its targets cannot complete a write until it is healed
	Cuts     bool // it cuts links between nodes
}

// A Restart is the most severe way in which a fault may restart a process, or "" if it restarts none. Each
// value is also the name of the durability level that survives it.
type Restart string

// The ways to restart a process.
const (
	AfterCrash      Restart = "crash"      // all writes survive
	AfterPowerLoss  Restart = "power-loss" // only fsynced writes survive
	AfterCorruption Restart = "corruption" // stored files are damaged
)

// ClassOf returns the class of the kind with this name.
func ClassOf(name string) Class { return classes[name] }

// ClassWith is like [ClassOf] for a call that may have the option graceful, with which nodes lose no writes.
func ClassWith(name string, graceful bool) Class {
	c := ClassOf(name)
	if graceful && c.Restart != "" {
		c.Restart = AfterCrash
	}
	return c
}

// TransferLeader is the kind that asks for a leadership transfer.
const TransferLeader = "transfer-leader"

// The range of a CPU quota, in CPUs.
const (
	MinQuota = 0.001
	MaxQuota = 1024
)

// A Search says how nines explore generates a kind of fault. The zero value leaves the kind out.
type Search struct {
	// Weight is how often a trial enables the kind. Studies of failures in production find that most need
	// only a crash or a partition, so those have more.
	Weight   int
	MinNodes int // the smallest cluster that it applies to
	Role     Role
	// Args draws the text between the fault's parentheses. It is nil for a [Modifier].
	Args func(*Draw) string
}

// Included reports whether a search can use the kind.
func (s Search) Included() bool { return s.Args != nil || s.Role&Modifier != 0 }

// A Role is a set of properties of a kind of fault in a search.
type Role uint16

// The properties.
const (
	Process    Role = 1 << iota // it stops nodes
	Cut                         // its only effect is to cut links, which the trial records
	Sustained                   // the system keeps working, so it may last for a whole trial
	Persistent                  // a liveness trial may leave it in place
	Clock                       // it changes a clock
	Membership                  // it changes which nodes make a majority
	Disk                        // a node may exit because of it
	Fsync                       // it only delays fsync
	Modifier                    // it is not injected by itself
	Resharding                  // it moves keys between shards, and stops no node
	CPU                         // it limits CPU time, so nodes may be overloaded
)
