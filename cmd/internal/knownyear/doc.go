// Package knownyear validates the yearly projections of package project against synthetic systems whose
// true downtime is known. It simulates many years of each system, gives the projection only the few
// episodes that a fault injection campaign would see, and counts how often the projected range contains
// the true downtime.
//
// For comparison, an oracle sees the same episodes and also knows whether each one would have lasted
// until the repair. The ratio of the two ranges' widths is the cost of not knowing that.
package knownyear
