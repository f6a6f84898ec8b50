package maintenance

import "errors"

// The reasons why a host changes no membership. The checks before a run and the running cluster both give them.
var (
	ErrExisting = errors.New("nines never wipes or reconfigures a cluster that it did not start")
	ErrInPods   = errors.New("nines never wipes a pod's volume or changes the membership of pods")
)
