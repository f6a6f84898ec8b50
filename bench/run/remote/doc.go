// Package remote distributes load generation over several processes. Each agent talks to the trial over a
// pair of streams, and does not depend on where it runs.
//
// [Start] sends the agents their tasks. Each agent ([Serve]) starts its load at an agreed time on its
// own clock, and streams samples back as they are produced. The trial can therefore show progress,
// agents store nothing, and an agent that dies loses only its latest samples. An agent exits when its
// input is closed.
//
// # Clock synchronization
//
// Suppose that a time request is sent at s, is answered when the agent's clock shows a, and returns at
// r. At that moment the trial's clock was ahead by between s-a and r-a. This reading makes no assumption
// about network symmetry. Clocks are sampled before the load, several times per second during it, and
// after it.
//
// A piecewise linear offset is added to each of the agent's timestamps. It stays constant until a
// reading contradicts it, and then slews to the nearest value that the reading allows. Without drift,
// its error never grows. It has no steps, so an agent's events stay in order, and latencies are affected
// only by the slew rate.
//
// Each reading bounds the offset's error. Between two readings the error is bounded too, provided that
// the true offset is monotonic there. The largest of these bounds is reported as the agent's error.
//
// This package is an implementation detail of nines.
package remote
