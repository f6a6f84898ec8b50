package bench

// Object is the data type that the keys of a workload hold. It determines which checks apply to the
// history.
type Object string

// The object types. Except with Messages, probes use their own registers.
const (
	Registers Object = "registers" // values read and written as a whole; also the meaning of the empty Object
	Accounts  Object = "accounts"  // balances whose sum every transaction preserves
	Lists     Object = "lists"     // append-only lists
	Counters  Object = "counters"  // counters that are incremented by one
	Queues    Object = "queues"    // FIFO queues
	Locks     Object = "locks"     // registers that hold a lock's fencing token
	Sets      Object = "sets"      // grow-only sets
	Ranges    Object = "ranges"    // registers that are also read by range scans
	Messages  Object = "messages"  // one queue or stream of a broker, which the probes use too
	Election  Object = "election"  // a register that only the elected holder of a lock may write
	// Watches are registers whose changes one watcher on each node receives. Each change has a [Revision]. A watcher is
	// one session, whose samples have the class Delivery and increasing times:
	//
	//   - A Receive is an event. It has the Key and, in Result, the value of a change.
	//   - A Watch that is OK starts a stream. If it is Rejected, the server has compacted changes that the watcher
	//     lacks. Otherwise the stream has failed, or could not be started.
	Watches Object = "watches"
)

// Held reports whether a lock value means that the lock is held. Such a value is a fencing token: it is
// unique to one acquisition and higher than all earlier values of the lock. The initial value, 0, is not
// held.
func Held(token uint64) bool { return token&1 == 1 }
