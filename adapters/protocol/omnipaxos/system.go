package omnipaxos

import (
	"nines/adapters/system"
	"nines/chaos"
)

// System declares the system omnipaxos.
func System() system.System {
	return system.System{
		Name:         "omnipaxos",
		About:        "Omni-Paxos, which tolerates partial network partitions. It stays available as long as one node reaches a majority (Ng, Haridi and Carbone, 2023)",
		Deduplicates: true,
		EventLoop:    true,
		Quorum: system.Quorum{
			Source: "Ng, Haridi and Carbone 2023, Omni-Paxos, sections 4 and 5: a server that reaches a majority is elected, and a majority accepts",
		},
		Guarantees:  system.Guarantees{Acknowledged: "a majority has it on disk"},
		Elections:   system.Elections{Ratio: 1},
		Unsupported: chaos.CanTransfer | chaos.CanMember,
		Failpoints:  Points(),
		Configure:   configure,
		Settings:    []system.Setting{{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (confirmed by a majority) or local (may be stale)"}},
	}
}

func configure(s *system.System, values map[string]string) (err error) {
	cfg := Config{Reads: Reads(values["reads"])}
	s.Guarantees.Reads = system.Reads(cfg.Reads)
	s.CheckNodes = cfg.Validate
	s.Open, err = Open(cfg)
	return err
}
