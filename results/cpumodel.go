package results

import (
	"strings"
	"time"
)

// CPUCosts are the CPU times that the model of CPU time charges a node. With the zero value, CPU time is free.
type CPUCosts struct {
	PerMessage time.Duration `json:"per_message_ns"` // to send a message, and again to receive it
	PerRequest time.Duration `json:"per_request_ns"` // to receive and answer a request
	PerKiB     time.Duration `json:"per_kib_ns"`     // for each 1,024 bytes of either
}

// Free reports whether nothing costs CPU time, so there is no model.
func (c CPUCosts) Free() bool { return c == CPUCosts{} }

// String lists the costs that are not 0, such as "5.4µs per message, 22µs per request".
func (c CPUCosts) String() string {
	var all []string
	add := func(cost time.Duration, per string) {
		if cost > 0 {
			all = append(all, cost.String()+" per "+per)
		}
	}
	add(c.PerMessage, "message")
	add(c.PerRequest, "request")
	add(c.PerKiB, "KiB")
	return strings.Join(all, ", ")
}

// A CPUModel is the model of CPU time of a trial in virtual time, and how busy it kept the nodes.
type CPUModel struct {
	CPUCosts
	Period time.Duration `json:"period_ns,omitempty"` // how long the work of the nodes was measured
	Nodes  []NodeCPU     `json:"nodes,omitempty"`     // in the measured period
}

// Utilization returns the fraction of the time for which each node was busy, in the order of Nodes. m may be nil.
func (m *CPUModel) Utilization() (all []float64) {
	if m == nil || m.Period <= 0 {
		return nil
	}
	for _, n := range m.Nodes {
		all = append(all, float64(n.Busy)/float64(m.Period))
	}
	return all
}

// NodeCPU is the modeled work of one node.
type NodeCPU struct {
	Node    string        `json:"node"`
	Used    time.Duration `json:"used_ns"`           // CPU time
	Busy    time.Duration `json:"busy_ns"`           // how long that work took; under a quota, it is longer than Used
	Dropped uint64        `json:"dropped,omitempty"` // messages and requests that found the node's queue full
}

// Less returns n minus an earlier reading.
func (n NodeCPU) Less(earlier NodeCPU) NodeCPU {
	return NodeCPU{Node: n.Node, Used: n.Used - earlier.Used, Busy: n.Busy - earlier.Busy, Dropped: n.Dropped - earlier.Dropped}
}
