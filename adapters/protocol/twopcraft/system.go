package twopcraft

import (
	"errors"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/system"
)

// System declares the system 2pc-raft.
func System() system.System {
	return raftshard.Declare(system.System{
		Name: "2pc-raft",
		About: "Two-phase commit over shards that are Raft groups. " +
			"By default the shards are n1-n3, n4-n6 and n7-n9, and more nodes form more shards",
		Guarantees: system.Guarantees{Acknowledged: "a majority of every participating shard has it on disk", ReportsOutcomes: true},
		Failpoints: Points(),
		Configure:  configure,
		Settings: []system.Setting{
			{Name: "parallel", Default: "false", About: "Parallel commits: replicate the coordinator's record at the " +
				"same time as the votes, which saves one round of consensus"},
		},
	})
}

func configure(s *system.System, values map[string]string) error {
	var cfg Config
	if err := errors.Join(
		system.ParseSetting(values, "parallel", &cfg.Parallel, system.ParseBool),
		cfg.Parse(values),
	); err != nil {
		return err
	}
	return cfg.Configure(s, New(cfg))
}
