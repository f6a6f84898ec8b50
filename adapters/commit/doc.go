// Package commit has the parts shared by the atomic commit systems: two-phase commit, three-phase commit
// and Paxos Commit. Keys are sharded across the nodes by [Owner]. A transaction's participants are the
// owners of its keys, and its coordinator is the node that received it. A protocol adds only how the
// participants agree on the outcome.
//
// A [Node] is a [step.Machine]. It splits calls into one part per participant, locks and executes the
// parts, writes the log, takes snapshots, and recovers. A protocol implements [Rules]: it is notified of
// transactions to coordinate and of parts prepared on its node, and commits or aborts them.
//
// # Transactions
//
// Transactions are one-shot: all micro-operations are known at the start, and are sent with the prepare
// request. A participant that has all its locks executes its part, appends a record of the locks and
// after-images, and is then prepared. Locking is strict: a participant holds its locks until it knows
// the outcome. All locks are therefore held at the instant when the last participant acquires its own.
// That instant lies between the call and its reply, so transactions are strictly serializable. This
// requires read locks to survive a crash, so a read-only participant also fsyncs its prepare record,
// although it need not remember the outcome.
//
// A single-key operation, or a transaction within one shard, needs no agreement. The owner executes it
// and fsyncs one record; a coordinator on another node logs nothing. If the owner refuses a forwarded
// write, it fsyncs a record of the refusal, because the request may arrive again after a restart. Reads
// need no fsync.
//
// # Deadlocks
//
// A node grants a transaction all its locks at once, or none. A lock holder is therefore either
// prepared, or a single-participant transaction, which never waits while it holds locks. On a lock
// conflict, a transaction
//
//   - waits if all its keys are on this node, since it holds no other locks;
//   - waits if it is older than every prepared holder ("wait-die": Rosenkrantz, Stearns, Lewis 1978,
//     section 3);
//   - dies otherwise. Its coordinator aborts it everywhere and retries it one tick later with the same
//     timestamp. After an election timeout of retries, the client sees the abort.
//
// A transaction that holds locks thus waits only for younger ones, and no cycle can form. Age is
// measured with Lamport timestamps. Lock waits time out after half an election timeout, so that one
// in-doubt transaction does not stall the whole cluster. With little contention nothing waits, and the
// policy costs no messages.
//
// # The log
//
// Every record has an index. A snapshot holds the whole state, including in-doubt parts and the
// protocol's open transactions, and the records before it are compacted. Each start of a node has a new
// epoch number, which is durable before the node assigns its first transaction ID, so IDs are never
// reused. A participant remembers finished transactions, so that late or duplicate messages cannot
// restart them. Each request carries the coordinator's low-water mark, below which all its transactions
// have finished.
//
// This package is an implementation detail of nines.
package commit
