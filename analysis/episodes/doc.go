// Package episodes summarizes repeated injections of the same fault: how often it caused an outage, how
// long the outages lasted, and with what confidence. An episode is one injection, up to the next fault
// or the end of the trial.
//
// [Observe] extracts the episodes from trial summaries. [Analyze] groups comparable episodes (see [Key])
// and returns each metric of a group as a [Distribution]. The unit of inference is the episode, never
// the request. An episode that the next fault or the end of the trial cut short is censored, and is kept
// as a lower bound.
//
// A [Set] keeps its observations, so that runs can be combined. [Merge] gives the same result as a
// single run of all their trials.
//
// This package is an implementation detail of nines.
package episodes
