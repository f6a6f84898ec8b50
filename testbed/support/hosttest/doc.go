// Package hosttest is a conformance suite for hosts that run real processes. It checks that each fault
// has the same effect on them as on in-process nodes.
//
// The nodes under test send heartbeats to each other. Missing heartbeats show which links are cut, and
// late ones show the delay of each link.
package hosttest
