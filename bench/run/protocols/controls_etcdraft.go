//go:build !nines_no_etcdraft

package protocols

import (
	"nines/adapters/protocol/etcdraft"
	"nines/adapters/replica/step"
)

func etcdControls() []Control {
	return []Control{
		{
			Name: "broken-vote", Of: "etcdraft", Seed: 13,
			Planted:  "a node does not fsync its vote, and forgets it when it restarts",
			Workload: registersText, Guarantees: replicatedGuarantees,
			Right: plainRaft(), Broken: etcdraft.NewUnsyncedVote(plainRaft()), schedule: twoVotes,
		},
	}
}

// plainRaft returns etcd's Raft without PreVote and CheckQuorum, as in the paper.
func plainRaft() step.New {
	cfg := etcdraft.DefaultConfig()
	cfg.PreVote, cfg.CheckQuorum = false, false
	return func(env step.Config) (step.Machine, error) {
		machine, err := etcdraft.NewMachine(cfg)
		if err != nil {
			return nil, err
		}
		return machine(env)
	}
}
