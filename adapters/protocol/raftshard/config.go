package raftshard

import (
	"errors"
	"fmt"
	"time"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/adapters/system"
)

// DefaultShards is the number of shards in a cluster of the default size.
const DefaultShards = 3

// Config holds the settings of the Raft groups.
type Config struct {
	Replicas int // consecutive nodes that form a shard
	Raft     raft.Config
	// AnyCoordinator lets a shard coordinate calls that have none of their keys there.
	AnyCoordinator bool
	// Tick, unless it is 0, replaces the default duration of a tick; see [step.Tick].
	Tick time.Duration
}

// DefaultConfig returns three replicas, with Raft configured as databases run it.
func DefaultConfig() Config {
	return Config{Replicas: 3, Raft: raft.Config{PreVote: true, CheckQuorum: true}}
}

// Parse reads the values of the settings that [Declare] lists.
func (c *Config) Parse(values map[string]string) error {
	return errors.Join(
		system.ParseSetting(values, "replicas", &c.Replicas, system.ParseCount),
		system.ParseSetting(values, "prevote", &c.Raft.PreVote, system.ParseBool),
		system.ParseSetting(values, "checkquorum", &c.Raft.CheckQuorum, system.ParseBool),
	)
}

// Validate returns an error unless the nodes can be divided into shards.
func (c Config) Validate(nodes int) error {
	switch {
	case c.Replicas < 1:
		return fmt.Errorf("replicas: %d: want 1 or more", c.Replicas)
	case nodes%c.Replicas != 0:
		const format = "%d nodes cannot form shards of %d replicas: set nodes to a multiple of %[2]d, such as %d"
		return fmt.Errorf(format, nodes, c.Replicas, DefaultShards*c.Replicas)
	}
	return nil
}

// Serves is the argument of [step.Serves]: every node accepts every call.
func Serves(*replica.Call) bool { return true }

// Open returns a function that opens nodes whose machine is a [Node].
func Open(machines step.New, more ...step.Option) replica.Open {
	transfer := func(to int) any { return TransferRequest{to} }
	options := []step.Option{step.Partitioned(), step.Serves(Serves), step.Transfers(transfer)}
	return step.Open(machines, append(options, more...)...)
}
