package twopcraft

import (
	"errors"

	"nines/adapters/system"
	"nines/internal/base/quorum"
	"nines/internal/base/setting"
)

// System declares the system 2pc-raft.
func System() system.System {
	return system.System{
		Name: "2pc-raft",
		About: "Two-phase commit over shards that are Raft groups. " +
			"By default the shards are n1-n3, n4-n6 and n7-n9, and more nodes form more shards",
		Deduplicates: true,
		EventLoop:    true,
		Nodes:        DefaultShards * DefaultConfig().Replicas,
		Resizable:    true,
		Sharded:      true,
		Replicas:     DefaultConfig().Replicas,
		Quorum:       system.Quorum{Source: quorum.RaftSource},
		Guarantees:   system.Guarantees{Acknowledged: "a majority of every participating shard has it on disk", ReportsOutcomes: true},
		Failpoints:   Points(),
		Configure:    configure,
		Settings: []system.Setting{
			{Name: "parallel", Default: "false", About: "Parallel commits: replicate the coordinator's record at the " +
				"same time as the votes, which saves one round of consensus"},
			{Name: "replicas", Default: "3", About: "Number of nodes in each shard"},
			{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
			{Name: "checkquorum", Default: "true", About: "Make a leader step down when it loses contact with a majority of its shard"},
		},
	}
}

func configure(s *system.System, values map[string]string) error {
	var cfg Config
	if err := errors.Join(
		setting.Parse(values, "parallel", &cfg.Parallel, setting.Bool),
		setting.Parse(values, "replicas", &cfg.Replicas, setting.Count),
		setting.Parse(values, "prevote", &cfg.Raft.PreVote, setting.Bool),
		setting.Parse(values, "checkquorum", &cfg.Raft.CheckQuorum, setting.Bool),
	); err != nil {
		return err
	}
	s.Replicas = cfg.Replicas
	s.CheckNodes = cfg.Validate
	s.Open = Open(New(cfg))
	return cfg.Validate(cfg.Replicas)
}
