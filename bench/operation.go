package bench

import "time"

// An Operation records planned maintenance, such as a rolling restart or the replacement of a node.
type Operation struct {
	Fault string          `json:"fault"` // the part of the fault that this is, such as "restart(rolling, graceful)"
	Nodes []string        `json:"nodes"` // the nodes that it was meant to cover
	Steps []OperationStep `json:"steps"` // in order; they do not overlap
	// Unfinished is why the operation stopped during its last step, or "" if it finished. It may quote a
	// node's log, and have several lines.
	Unfinished string `json:"unfinished,omitempty"`
	// Expired means that it stopped because its time ran out, and not because something failed.
	Expired bool `json:"expired,omitempty"`
	// Triggered is the fault that a step triggered, or nil.
	Triggered *TriggeredFault `json:"triggered,omitempty"`
}

// An OperationStep is one action of an [Operation].
type OperationStep struct {
	// Action is switchover, stop, down, start, remove, join, ready, catch-up or promote.
	Action string        `json:"action"`
	Nodes  []string      `json:"nodes"` // one node, unless several restart at once
	Start  time.Duration `json:"start_ns"`
	End    time.Duration `json:"end_ns"`
	Detail string        `json:"detail,omitempty"` // such as the new leader after a switchover
}

// A TriggeredFault is a fault that was injected when a step of an [Operation] began.
type TriggeredFault struct {
	Fault string        `json:"fault"`
	Step  int           `json:"step"` // an index into Operation.Steps
	Nodes []string      `json:"nodes"`
	Start time.Duration `json:"start_ns"`
	End   time.Duration `json:"end_ns"` // when it was healed
}
