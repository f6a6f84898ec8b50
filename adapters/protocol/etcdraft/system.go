package etcdraft

import (
	"errors"

	"nines/adapters/system"
	"nines/results/measure/quorum"
)

// System declares the system etcdraft.
func System() system.System {
	return system.System{
		Name:         "etcdraft",
		About:        "etcd's Raft library (go.etcd.io/raft/v3)",
		Deduplicates: true,
		EventLoop:    true,
		Quorum:       system.Quorum{Source: quorum.RaftSource},
		Guarantees:   system.Guarantees{Acknowledged: "a majority has it on disk"},
		Elections:    system.Elections{Ratio: 2},
		Library: system.Library{
			Module:   "go.etcd.io/raft/v3",
			Defaults: map[string]string{"async": "false"}, // as in the etcd server
		},
		Configure: configure,
		Settings: []system.Setting{
			{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (ReadIndex), lease (an isolated node may serve stale reads for one election timeout) or local (may be stale)"},
			{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
			{Name: "checkquorum", Default: "true", About: "Make a leader step down when it loses contact with a quorum"},
			{Name: "async", Default: "", About: "Use the library's AsyncStorageWrites, which is true if unset. With false, as in the etcd server, a node sends nothing during an fsync, so a leader whose disk stalls is replaced"},
		},
	}
}

func configure(s *system.System, values map[string]string) (err error) {
	cfg := DefaultConfig()
	cfg.Reads = Reads(values["reads"])
	async := true
	if err := errors.Join(
		system.ParseOptionalSetting(values, "async", &async, system.ParseBool),
		system.ParseSetting(values, "prevote", &cfg.PreVote, system.ParseBool),
		system.ParseSetting(values, "checkquorum", &cfg.CheckQuorum, system.ParseBool),
	); err != nil {
		return err
	}
	cfg.SyncWrites = !async
	s.Guarantees.Reads = system.Reads(cfg.Reads)
	if cfg.Reads == ReadLease { // etcd's lease reads are not linearizable
		s.Guarantees.Reads = system.StaleLeaseReads
	}
	s.Library.Departures = cfg.Departures
	s.Open, err = Open(cfg)
	return err
}
