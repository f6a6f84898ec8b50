package bench

// UntrackedValue is the ID of the writes that only test a connection or a privilege. No workload uses it, and no
// history has those writes. Their keys sort after the workload's, so a scan can find the value.
const UntrackedValue uint64 = 1<<40 - 1
