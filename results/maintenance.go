package results

import "errors"

// The steps of planned maintenance, which are the values of [nines/bench.OperationStep.Action].
const (
	StepSwitchover = "switchover" // the node transfers its leadership
	StepStop       = "stop"
	StepDown       = "down" // the node stays down for the time that the fault names
	StepStart      = "start"
	StepRemove     = "remove" // the node leaves the membership and is stopped
	StepJoin       = "join"   // an empty node takes its place
	StepReady      = "ready"
	StepCatchUp    = "catch-up"
	StepPromote    = "promote" // the new node becomes a voter
)

// The reasons why a host changes no membership. The checks before a run and the running cluster both give them.
var (
	ErrExistingCluster = errors.New("nines never wipes or reconfigures a cluster that it did not start")
	ErrInPods          = errors.New("nines never wipes a pod's volume or changes the membership of pods")
)

// ErrNoReplaceSection is the reason why the nodes of a system file without the section replace cannot be replaced.
var ErrNoReplaceSection = errors.New("the system file does not say how to replace a node: add the section replace with the steps remove, add and promote, " +
	"or replace: {} if it is enough to stop the node, empty its directory and start it")
