// Package history imports operation histories recorded by other tools, and exports the histories of
// nines trials.
//
// [Read] accepts a CSV file with one row per operation, a samples.parquet from nines, or a Jepsen
// history in EDN or JSON (registers, counters, sets, queues, banks, mutexes, and Elle's list and
// register transactions). It also accepts the request log of a load testing tool, which [Open] reads
// in little memory. It infers what the file does not state, and records each inference as a note that is
// shown with the metrics. [WriteCSV] and [WriteEDN] export a history.
//
// Keys and values are represented as numbers. Any other key or value, such as a string, is assigned a
// unique number. A key that was never written holds [bench.IdleValue], which is what nil and an empty
// cell stand for.
//
// # Outages in an imported file
//
// A period with no request in flight is unobserved if it is over five times as long as the usual spacing of the
// requests, and exceeds that spacing by over a second. The wait for the first response is an outage only if a request
// failed in it. The time after the last request counts only if one failed or several were stuck, as when a server
// freezes after a burst.
//
// A window can reach beyond the file at either end. That time is unobserved, unless it is as short as an ordinary
// pause. In a log that omits failures it is an outage.
//
// # Failed operations of Jepsen
//
// A :fail counts as served if it is a correct negative response. Its :error must name a failed comparison
// (:precondition-failed, :cas-failed, :value-mismatch, or Maelstrom's codes 21 and 22), an absent key
// (:key-does-not-exist, :no-such-key), an empty queue (:empty, :exhausted) or :insufficient-funds. Similar names work
// too. A failed :cas or :dequeue also counts as served if it has :found, the value that it found. So does one without
// an :error, unless reads or writes also failed without one at that time. A vague :not-found is never a violation, but
// is an error once the key has a value.
//
// # Accepted input
//
//   - Files are UTF-8, or UTF-16 with a byte order mark. Cells are separated by a comma, a semicolon, a tab or a
//     vertical bar.
//   - With the semicolon as the separator, numbers can have decimal commas.
//   - Times can have thousands separators where that is unambiguous, as in 1,250.5, 1.250,5 or 1 250.
//   - 8.0 equals 8. null, None and NaN mean an absent key, unless an operation wrote that value.
//   - In EDN, the string "7" differs from the number 7. The versions of versioned registers are ignored.
//   - A history can have 10,000 faults, and one operation 500,000 values and 16 MB.
//
// # Data types
//
// The column object names one of these types. Transactions on counters, queues and ranges have one step.
//
//   - registers: read, write and cas.
//   - lists and sets: a txn of [:append k v] and [:r k [v …]]. Lists also have [:w k v].
//   - queues: a txn of [:append k v] or [:pop k nil]. A pop returns [:pop k v], with nil for an empty queue, or false
//     for an empty poll that the check should ignore. The final read is [:r k [v …]].
//   - counters: read, and a txn of [:add k 1], which returns [:add k 1 previous].
//   - accounts: a txn of [:r k n] and [:add k n], which returns [:add k n previous]. Keys start at 0, and preload
//     operations fill them with [:w k n].
//   - locks: read, and acquire and release, which swap values like a cas. A held lock has an odd value, its increasing
//     fencing token. A free lock has an even value. In EDN, a lock with fencing tokens is a :cas with :lock :acquire or
//     :lock :release.
//   - ranges: read, one write per key, and a txn of [:scan k n]. A scan reads up to n keys from k and returns [:scan k
//     n [v …]].
//   - election: a campaign when a contender (user) begins to act as the holder, its resign, and each guarded write. The
//     first two need no node. All have a fencing token in the column token, and an accepted write may have a revision.
//     A write that was rejected for lack of a holder has neither a token nor a node. Needless handovers need the faults.
//   - watches: the operations of registers, and the rows of watchers.
//
// A watcher is one session, whose rows are ordered by done_ms. Keys are numbers from 0, and a write has its revision if
// that is known. A watcher has these rows:
//
//   - receive, ok: an event. It has the key, its value in result, its revision, and in through the revision up to which
//     no event is outstanding.
//   - watch, ok: the stream has started. key is the number of watched keys, and through the revision at which the
//     watcher read the state, if it did.
//   - watch, unknown: the stream has failed.
//   - watch, rejected: the server reported a compaction, and revision is the compacted one.
//
// In EDN, Maelstrom's :broadcast adds to a set. A :nemesis operation :start or :restart ends a :kill, :resume ends a
// :pause, and :stop or :heal ends a :partition or :start-partition.
package history
