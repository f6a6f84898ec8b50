package maintenance

import "errors"

// The reasons why a host changes no membership. The checks before a run and the running cluster both give them.
var (
	ErrExisting = errors.New("nines never wipes or reconfigures a cluster that it did not start")
	ErrInPods   = errors.New("nines never wipes a pod's volume or changes the membership of pods")
)

// ErrNotInFile is the reason why the nodes of a system file without the section replace cannot be replaced.
var ErrNotInFile = errors.New("the system file does not say how to replace a node: add the section replace with the steps remove, add and promote, " +
	"or replace: {} if it is enough to stop the node, empty its directory and start it")
