package protocols

// This file has the negative controls that calibrate the checkers. Each is a system with one
// deliberate bug, with a fault schedule and a seed known to expose it. The correct system must pass
// under the same schedule and seed.
//
// A [Control] runs in the deterministic simulator of package sim, so its history is the same on every
// machine. Its broken system also runs on other hosts, where the verdict is not known in advance.
//
// After a change to a protocol, the same seed produces a different run, and a control may no longer
// expose its bug. The tests report that. To search for new seeds, run:
//
//	go test ./adapters/controls -run TestSearch -search 500 -v
