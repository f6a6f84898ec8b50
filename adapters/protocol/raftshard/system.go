package raftshard

import (
	"nines/adapters/replica/step"
	"nines/adapters/system"
	"nines/results/measure/quorum"
)

// Declare adds the layout of the nodes, and the settings of a [Config], to a declaration.
func Declare(s system.System) system.System {
	s.Deduplicates = true
	s.EventLoop = true
	s.Nodes = DefaultShards * DefaultConfig().Replicas
	s.Resizable = true
	s.Sharded = true
	s.Replicas = DefaultConfig().Replicas
	s.Quorum = system.Quorum{Source: quorum.RaftSource}
	s.Settings = append(s.Settings, []system.Setting{
		{Name: "replicas", Default: "3", About: "Number of nodes in each shard"},
		{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
		{Name: "checkquorum", Default: "true", About: "Make a leader step down when it loses contact with a majority of its shard"},
	}...)
	return s
}

// Configure sets the fields of a declaration that depend on the settings.
func (c Config) Configure(s *system.System, machines step.New) error {
	s.Replicas = c.Replicas
	s.CheckNodes = c.Validate
	s.Open = Open(machines, step.Tick(c.Tick))
	return c.Validate(c.Replicas)
}
