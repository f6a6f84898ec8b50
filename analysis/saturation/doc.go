// Package saturation finds a system's knee: the highest request rate that it sustains within a latency
// SLO. The next point to measure depends only on the points measured so far, so the same code drives a
// search and reports on a finished one.
//
// First a closed loop estimates the system's capacity. The universal scalability law is fitted to it (see
// [Fit]), for information only. Then open-loop trials form a staircase: the rate goes up after a trial
// that sustained it, and down after any other. The [Knee] and its range follow from their outcomes.
//
// This package is an implementation detail of nines. Its API remains compatible.
package saturation
