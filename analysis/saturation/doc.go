// Package saturation finds a system's knee: the highest request rate that it sustains within a latency
// SLO. The next point to measure depends only on the points measured so far, so the same code drives a
// search and reports on a finished one.
//
// First a closed loop estimates the system's capacity. The universal scalability law is fitted to it (see
// [Fit]), for information only. Then open-loop trials form a staircase: the rate goes up after a trial
// that sustained it, and down after any other. The [Knee] and its range follow from their outcomes.
//
// A request that timed out, or was dropped or canceled, counts as backlog, because the client's limits would otherwise
// hide the growth. So does a late error, as from a timeout in the server. A transaction that was aborted or refused
// before its timeout does not, and neither does a quick error. That is one which came at most one deadline, or 100 ms
// if that is longer, after the fastest response of its kind from its node.
//
// A short trial can hold by luck, if few requests happen to arrive. So once a trial has overloaded the system, no rate
// counts that is over 1% above the highest throughput of any open-loop trial. A trial at such a rate has failed if its
// backlog grew over the whole period, and is otherwise unfit. This can change the outcome of an earlier trial.
//
// A trial that failed only because it was sent late is unfit too, and counts only for the lower end of the range. If
// the load generator was ever late, the range extends at least three steps of 5% to each side. If no trial held below
// the lowest failing rate, the lower end is only the lowest rate that was tried.
//
// A search keeps to its time limit, but always has at least four open-loop trials, and four rounds if systems are
// compared.
//
// This package is an implementation detail of nines.
package saturation
