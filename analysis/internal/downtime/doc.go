// Package downtime answers how long a system was down: the outages of the cluster, of each node and of each kind of
// operation, and the [Episode] of each fault from its injection to the recovery. docs/measurement.md defines an outage.
//
// It works in two steps:
//
//   - [Measure] replays each stream of probes through an outage.Meter (probes.go, outages.go), and then compares the
//     result with the requests of the workload (workload.go, witnesses.go). The requests of an imported history without
//     probes take their place (traffic.go).
//   - [Of] sums the outages up, and divides them among the faults (episodes.go).
package downtime
