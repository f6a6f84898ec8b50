// Package calibration checks the measurement harness against known answers: queues whose response times
// have closed formulas, scripted stalls and outages, and arrivals with a known distribution.
//
// Each experiment ([Queues], [Arrivals], [Omission], [Outages], [Ladder], [Recording]) is a plain value
// that describes what to run. The caller runs it like any scenario and passes the trials back, and the
// experiment turns them into a list of [Check] values. The same trials always give the same checks.
//
// Bounds are fixed before anything is measured. In virtual time a bound follows from the metric's
// definition or, for a random metric, is [Sigmas] standard errors, so that one check in 16,000 fails by
// chance. In real time it is widened by the send lag that a trial's validity check allows.
//
// This package is an implementation detail of nines.
package calibration
