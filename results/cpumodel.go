package results

import (
	"strings"
	"time"
)

// CPUCosts are the CPU times that the model of CPU time charges a node. With the zero value, CPU time is free.
type CPUCosts struct {
	PerMessage    time.Duration `json:"per_message_ns"`              // to send a message, and again to receive it
	PerRequest    time.Duration `json:"per_request_ns"`              // to receive and answer a client's request
	PerKiB        time.Duration `json:"per_kib_ns"`                  // for each 1,024 bytes of either
	PerCommand    time.Duration `json:"per_command_ns,omitempty"`    // to log and apply a command
	PerDependency time.Duration `json:"per_dependency_ns,omitempty"` // to track a dependency or a lock
}

// A CPUCost is one of the [CPUCosts].
type CPUCost struct {
	Per  string // such as "message"
	Time *time.Duration
}

// All returns the costs, through which they can be changed.
func (c *CPUCosts) All() []CPUCost {
	return []CPUCost{
		{"message", &c.PerMessage}, {"request", &c.PerRequest}, {"KiB", &c.PerKiB},
		{"command", &c.PerCommand}, {"dependency", &c.PerDependency},
	}
}

// Free reports whether nothing costs CPU time, so there is no model.
func (c CPUCosts) Free() bool { return c == CPUCosts{} }

// Of returns the CPU time of some work, in nanoseconds.
func (c CPUCosts) Of(w CPUWork) float64 {
	return float64(c.PerMessage)*float64(w.Messages) + float64(c.PerRequest)*float64(w.Requests) + float64(c.PerKiB)*float64(w.Bytes)/1024 +
		float64(c.PerCommand)*float64(w.Commands) + float64(c.PerDependency)*float64(w.Dependencies)
}

// String lists the costs that are not 0, such as "5.4µs per message, 22µs per request".
func (c CPUCosts) String() string {
	var all []string
	for _, cost := range c.All() {
		if *cost.Time > 0 {
			all = append(all, cost.Time.String()+" per "+cost.Per)
		}
	}
	return strings.Join(all, ", ")
}

// CPUWork counts what the [CPUCosts] apply to.
type CPUWork struct {
	Messages     int `json:"messages"` // sent and received
	Requests     int `json:"requests"`
	Bytes        int `json:"bytes"` // of both
	Commands     int `json:"commands"`
	Dependencies int `json:"dependencies"`
}

// Plus returns w with other added so many times.
func (w CPUWork) Plus(times int, other CPUWork) CPUWork {
	return CPUWork{
		w.Messages + times*other.Messages, w.Requests + times*other.Requests, w.Bytes + times*other.Bytes,
		w.Commands + times*other.Commands, w.Dependencies + times*other.Dependencies,
	}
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

// Bottleneck returns the highest utilization of any node's CPU or bandwidth, if the same work had these costs.
func (m *CPUModel) Bottleneck(costs CPUCosts) (utilization float64) {
	for _, n := range m.Nodes {
		busy := float64(n.Busy)
		if paid := m.Of(n.Work); paid > 0 {
			busy *= costs.Of(n.Work) / paid
		}
		utilization = max(utilization, max(busy, float64(n.Sending))/float64(m.Period))
	}
	return utilization
}

// NodeCPU is the modeled work of one node.
type NodeCPU struct {
	Node    string        `json:"node"`
	Used    time.Duration `json:"used_ns"`              // CPU time
	Busy    time.Duration `json:"busy_ns"`              // how long that work took; under a quota, it is longer than Used
	Sending time.Duration `json:"sending_ns,omitempty"` // how long its messages took of its bandwidth, if that is limited
	Dropped uint64        `json:"dropped,omitempty"`    // messages and requests that found the node's queue full
	Work    CPUWork       `json:"work,omitzero"`
}

// Less returns n minus an earlier reading.
func (n NodeCPU) Less(earlier NodeCPU) NodeCPU {
	return NodeCPU{
		Node: n.Node, Used: n.Used - earlier.Used, Busy: n.Busy - earlier.Busy, Sending: n.Sending - earlier.Sending,
		Dropped: n.Dropped - earlier.Dropped, Work: n.Work.Plus(-1, earlier.Work),
	}
}
