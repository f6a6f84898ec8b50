package validity

import (
	"fmt"
	"time"

	"nines/results"
)

// Validity checks of whether the links fit the rest of the scenario.

// GateElection names the validity check that warns if the election timeout is too short for the network
// latency.
const GateElection = "election timeout"

const (
	// roundTripsPerOp is the most that an operation takes through a follower: one round trip to the
	// leader, one from there to a majority, and one more for a read that must wait for the previous
	// round.
	roundTripsPerOp = 3
	// roundTripsPerElection is the recommended election timeout, an order of magnitude above the
	// round-trip time.
	roundTripsPerElection = 10
)

// ShortElection compares the election timeout with the longest round trip between two nodes. After that
// timeout, nodes suspect each other and resend messages. ok is false if the timeout is long enough, or is 0,
// which means that it is not known.
func ShortElection(election, trip time.Duration) (g Gate, ok bool) {
	if election == 0 || election >= roundTripsPerOp*trip {
		return Gate{}, false
	}
	return warning(GateElection, false,
		fmt.Sprintf("The election timeout is %v, but over links with a round trip of %v an operation takes up to %v.", election, trip, roundTripsPerOp*trip),
		fmt.Sprintf("Nodes resend messages that are still in flight, and one late message can depose the leader. Set timing.election to at least %v (%d round trips).",
			roundTripsPerElection*trip, roundTripsPerElection)), true
}

// GateQueues names the validity check for messages that the simulated network itself lost.
const GateQueues = "link queues"

// linkOverflowGate fails if a link dropped messages because its queue was full. No fault caused that
// loss, but it affects the system's results. ok is false if nothing was dropped.
func linkOverflowGate(f *results.Facts) (g Gate, ok bool) {
	if f.Cost.Overflow == 0 {
		return Gate{}, false
	}
	return gate(GateQueues, false,
		fmt.Sprintf("%d of %d messages were dropped because the queue of a simulated link was full.", f.Cost.Overflow, f.Cost.Messages),
		"Neither a fault nor the system caused this loss. Lower "+rateToLower(f)+" or the delay of the links."), true
}
