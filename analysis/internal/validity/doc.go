// Package validity answers whether a measurement can be trusted. Its checks test the load generator, the machine and
// the injections, not the system. Each check that fails or warns says which metrics it can have changed.
//
// Errors are estimated for each group of metrics (see package flaws), separately for the trial, the baseline and each
// injection. The effect of a stall of nines follows from the send lag:
//
//   - A latency percentile may be off by the same percentile of the send lag. A lag of up to 0.25 ms is normal, and is
//     ignored.
//   - An outage may be off by twice the longest send lag during it. A lag of up to one probe period is ignored.
//   - Throughput, errors, good requests and recovery may be off by the requests that failed after they were sent late,
//     or that missed the deadline by no more than the longest lag.
//   - The error of a cost is unknown, because requests that are sent in a burst are batched differently.
//
// A stall that lasted over 10% of a period affects all of its workload metrics. Even in a valid trial, a percentile is
// affected if its send lag is over 10% of it and over 10 ms, or 100 ms beyond the p99.
//
// The check of the steady state needs 350 time buckets of at least 10 ms and about five requests each. It cannot detect
// a change in the second half of the buckets.
//
// An injection that was delayed until the load had ended has no effect. A leadership transfer that times out is a
// result, and not a flaw. A watch skips the checks steady state, enough operations and gap threshold, and only warns
// about a probe lag within --least.
//
// These conditions give a warning:
//
//   - election timeout: the timeout is shorter than three network round trips.
//   - backpressure: a request waited for an overloaded node longer than the deadline.
//   - machine noise: other processes used over 10% of the CPU time, the hypervisor took over 2%, or threads waited for
//     a CPU over 25% of the time.
//   - server CPU: in a sandbox trial with faults, threads waited for a CPU over 60% of the time, which can prolong
//     outages.
//   - exact quota: for longer than the deadline, the signals that enforced a CPU quota cost more than the quota.
//   - lag against response: the p99 of the send lag exceeds half the p99 of the response time.
//   - deadline: the baseline had no outage, but its p99 exceeds the deadline. The checks of health then allow twice
//     that p99.
//   - health before fault N: under 99% of the requests were good in the second before that fault, or a replica was
//     behind.
//   - aborted transactions: over 1% of the baseline's requests aborted.
package validity
