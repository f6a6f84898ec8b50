// Package null is a stub system with known behavior, against which the load engine and the analysis are
// calibrated.
//
// It keeps one linearizable in-memory register per key, without replication, durability or messages. By
// default it responds immediately. It can be configured with a service time distribution, a queue with a
// fixed number of servers, stalls at known times, and failure rates, so the correct results are known in
// advance. It can also panic or hang, to test that a run survives such a system.
//
// This package is an implementation detail of nines.
package null

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/internal/suggest"
)

// Config configures a null system. The zero value responds immediately.
type Config struct {
	// Nodes is the number of nodes, which are named n1, n2 and so on. Zero means 3.
	Nodes int `yaml:"nodes"`
	// Service is the service time of an operation. In real time, the runtime's timers add up to a
	// millisecond.
	Service Dist `yaml:"service"`
	// Servers is the number of operations served concurrently across all nodes. The others wait in FIFO
	// order. Zero means unlimited.
	Servers int `yaml:"servers"`
	// Stalls are periods without responses.
	Stalls []Stall `yaml:"stalls"`
	// Rejected and Unknown are the fractions of operations with that outcome, in [0, 1]. Half of the
	// unknown operations take effect.
	Rejected float64 `yaml:"rejected"`
	Unknown  float64 `yaml:"unknown"`
	// Panics is the time, from the base time, at which a goroutine panics and ends the process. Zero
	// means never.
	Panics time.Duration `yaml:"panics"`
	// Hangs is the time from which operations block until the cluster is closed, ignoring their
	// contexts. Zero means never.
	Hangs time.Duration `yaml:"hangs"`
	// Seed determines the service times and failures.
	Seed uint64 `yaml:"seed"`
}

// A Stall is the period [At, At+For), measured from the base time. Responses due within it are delayed
// until its end.
type Stall struct {
	At   time.Duration `yaml:"at"`
	For  time.Duration `yaml:"for"`
	Node string        `yaml:"node"` // "" means all nodes
}

// maxServers limits the queue, which scans all servers for each operation.
const maxServers = 1000

func (c Config) withDefaults() Config {
	if c.Nodes == 0 {
		c.Nodes = 3
	}
	return c
}

// names returns n1, n2 and so on.
func (c *Config) names() []string {
	var names []string
	for i := range c.Nodes {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	return names
}

// immediate reports whether every operation succeeds without delay.
func (c *Config) immediate() bool {
	return c.Service == Dist{} && c.Servers == 0 && len(c.Stalls) == 0 && c.Rejected == 0 && c.Unknown == 0 && c.Hangs == 0
}

// Validate returns all problems with the configuration, or nil.
func (c Config) Validate() error {
	c = c.withDefaults()
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.Nodes < 0 {
		bad("nodes: %d: want at least 1", c.Nodes)
	}
	if err := c.Service.validate(); err != nil {
		bad("service: %w", err)
	}
	if c.Servers < 0 || c.Servers > maxServers {
		bad("servers: %d: want 1 to %d, or 0 for no limit", c.Servers, maxServers)
	}
	for i, s := range c.Stalls {
		if s.For <= 0 {
			bad("stalls[%d]: for %v: want more than 0", i, s.For)
		}
		if names := c.names(); s.Node != "" && !slices.Contains(names, s.Node) {
			bad("stalls[%d]: %w", i, suggest.Unknown("node", s.Node, names))
		}
	}
	for _, share := range []struct {
		name string
		p    float64
	}{{"rejected", c.Rejected}, {"unknown", c.Unknown}} {
		if !(share.p >= 0 && share.p <= 1) {
			bad("%s: %v: want a fraction between 0 and 1", share.name, share.p)
		}
	}
	if c.Rejected+c.Unknown > 1 {
		bad("rejected and unknown add up to %v: want at most 1", c.Rejected+c.Unknown)
	}
	for _, instant := range []struct {
		name string
		at   time.Duration
	}{{"panics", c.Panics}, {"hangs", c.Hangs}} {
		if instant.at < 0 {
			bad("%s: at %v: want a positive time, or 0 for never", instant.name, instant.at)
		}
	}
	return errors.Join(errs...)
}
