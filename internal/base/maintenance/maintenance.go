// Package maintenance names the steps of planned maintenance, which package chaos records and the analysis reads.
package maintenance

// The values of [nines/bench.OperationStep.Action].
const (
	Switchover = "switchover" // the node transfers its leadership
	Stop       = "stop"
	Down       = "down" // the node stays down for the time that the fault names
	Start      = "start"
	Remove     = "remove" // the node leaves the membership and is stopped
	Join       = "join"   // an empty node takes its place
	Ready      = "ready"
	CatchUp    = "catch-up"
	Promote    = "promote" // the new node becomes a voter
)
