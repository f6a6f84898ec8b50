package protocols

import (
	"errors"

	"nines/adapters/commit"
	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/internal/measurement/shard"
	"nines/internal/protocol/twopcraft"
	"nines/internal/run/setup"
	"nines/results"
)

// replicatedShardCaps are the faults supported by systems whose shards are Raft groups.
const replicatedShardCaps = setup.HostCaps &^ chaos.CanMember

func twopcRaft() setup.System {
	return setup.System{
		Name: "2pc-raft",
		About: "Two-phase commit over shards that are Raft groups. " +
			"By default the shards are n1-n3, n4-n6 and n7-n9, and more nodes form more shards",
		Nodes:     twopcraft.DefaultShards * twopcraft.DefaultConfig().Replicas,
		Resizable: true,
		Caps:      replicatedShardCaps,
		Points:    twopcraft.Points(),
		Settings: []setup.Setting{
			{Name: "parallel", Default: "false", About: "Parallel commits: replicate the coordinator's record at the " +
				"same time as the votes, which saves one round of consensus"},
			{Name: "replicas", Default: "3", About: "Number of nodes in each shard"},
			{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
			{Name: "checkquorum", Default: "true", About: "Make a leader step down when it loses contact with a majority of its shard"},
		},
		Prepare: prepareTwopcRaft,
	}
}

func prepareTwopcRaft(s map[string]string) (setup.Prepared, error) {
	var cfg twopcraft.Config
	if err := errors.Join(
		setup.ParseSetting(s, "parallel", &cfg.Parallel, parseBool),
		setup.ParseSetting(s, "replicas", &cfg.Replicas, parseCount),
		setup.ParseSetting(s, "prevote", &cfg.Raft.PreVote, parseBool),
		setup.ParseSetting(s, "checkquorum", &cfg.Raft.CheckQuorum, parseBool),
	); err != nil {
		return setup.Prepared{}, err
	}
	if err := cfg.Validate(cfg.Replicas); err != nil {
		return setup.Prepared{}, err
	}
	return replicatedShards(twopcraft.Open(twopcraft.New(cfg)), cfg.Replicas, results.Guarantees{
		Reads:       "linearizable",
		Durability:  "the kill of every node at once: answered when a majority of every participating shard has it on disk",
		Partitioned: true, ReportsOutcomes: true, Txns: StrictSerializable,
	}), nil
}

// replicatedShards prepares a system of package twopcraft.
func replicatedShards(open replica.Open, replicas int, g results.Guarantees) setup.Prepared {
	return setup.Prepared{
		Guarantees: g,
		Queues:     true,
		Fits:       twopcraft.Config{Replicas: replicas}.Validate,
		Owner:      commit.Owner,
		Shards:     func(nodes []string) []results.Shard { return shard.Consecutive(nodes, replicas) },
		Tolerate: func(int) results.Tolerance {
			t := MajorityTolerance(RaftSource, false)(replicas)
			t.Formula = "⌊(replicas−1)/2⌋ in each shard"
			return t
		},
		Start: func(cfg inproc.Config) (bench.Cluster, error) {
			shards := shard.Consecutive(cfg.Nodes, replicas)
			cfg.Shards = &shard.Map{Shards: shards, Owner: func(key uint64) int { return commit.Owner(key, len(shards)) }}
			cfg.Points = twopcraft.Points()
			return startCluster(cfg, open)
		},
	}
}
