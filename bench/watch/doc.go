// Package watch serves the metrics of a running trial to Prometheus.
//
// The trial's process keeps a [Tally], which counts samples, arrivals, node events and
// faults. It periodically sends a [View] to its parent process, whose [Server] answers
// scrapes. The address therefore stays the same across trials, and a scrape costs the trial
// nothing.
//
// Counts are exact: once the load has ended they equal those in the trial's summary. Gauges
// are as old as the last View.
//
// This package is an implementation detail of nines.
package watch
