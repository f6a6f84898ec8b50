package chaos

import (
	"errors"
)

// This file decides when the faults pause and throttle apply to in-process nodes. The parser, the dry run, a search
// and the running cluster all ask it, so they give the same reason.

// A CPUCluster describes in-process nodes.
type CPUCluster struct {
	System  Caps // the faults that their system supports
	Virtual bool // they run in virtual time
	Modeled bool // their CPU time is modeled
}

// Refusal returns why the nodes cannot be paused or throttled, if a fault needs that. Otherwise it returns nil.
func (c CPUCluster) Refusal(needs Caps) error {
	pauses, throttles := needs&CanPause != 0, needs&CanThrottle != 0
	switch {
	case pauses && c.System&CanPause == 0:
		return errors.New("it cannot be paused, because nines cannot stop its timers")
	case throttles && c.System&CanThrottle == 0:
		return errors.New("its CPU time cannot be modeled")
	case pauses && !c.Virtual:
		return errors.New("an in-process node can be paused only in virtual time: set time: virtual")
	case throttles && !c.Virtual:
		return errors.New("the CPU time of an in-process node can be limited only if it is modeled: set time: virtual and cpu.model: go-tcp")
	case throttles && !c.Modeled:
		return errors.New("CPU time is free in virtual time unless it is modeled: set cpu.model: go-tcp")
	}
	return nil
}
