package results

import (
	"slices"
	"time"
)

// DefaultPolicy is the default of a scenario's load.policy.
const DefaultPolicy = "round-robin"

// A Scenario is what a trial records of its scenario, so that a report needs neither its text nor its defaults.
type Scenario struct {
	Changed []ChangedField `json:"changed,omitempty"`
	// DiskKind and DiskSync are the fields disk.kind and disk.sync, which a report states even if they are the default.
	DiskKind string        `json:"disk_kind"`
	DiskSync time.Duration `json:"disk_sync_ns"`
}

// Changes reports whether a field differs from its default. s may be nil.
func (s *Scenario) Changes(path string) bool {
	return s != nil && slices.ContainsFunc(s.Changed, func(f ChangedField) bool { return f.Path == path })
}

// A ChangedField is a scenario field whose value is not its default. Both are written as in a scenario file.
type ChangedField struct {
	Path      string `json:"path"`
	Value     string `json:"value"`
	Default   string `json:"default"`
	Condition bool   `json:"condition,omitempty"` // the line of conditions states it
}

// The values of a scenario's transport.
const (
	MessageTransport = "messages" // network faults drop whole messages
	TCPTransport     = "tcp"      // they drop packets, which are retransmitted
)
