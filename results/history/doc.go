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
// docs/histories.md has the operations of each data type. In EDN, a lock with fencing tokens is a :cas with
// :lock :acquire or :lock :release. In an election, a campaign and a resign need no node, and a write that was rejected
// for lack of a holder has neither a token nor a node. The rows of a watcher are ordered by done_ms, and a write has its
// revision if that is known. A watch has through only if the watcher read the state.
//
// In EDN, Maelstrom's :broadcast adds to a set. A :nemesis operation :start or :restart ends a :kill, :resume ends a
// :pause, and :stop or :heal ends a :partition or :start-partition.
package history
