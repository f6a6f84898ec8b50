package threepc

import (
	"nines/adapters/system"
	"nines/results"
)

// System declares the system 3pc.
func System() system.System {
	return system.System{
		Name:         "3pc",
		About:        "Three-phase commit over sharded keys (Skeen, 1981). A crash does not block it, but a network partition can violate atomicity",
		Deduplicates: true,
		EventLoop:    true,
		Sharded:      true,
		Guarantees:   system.Guarantees{Acknowledged: "the decision, and what every participant is to write, is on disk", Synchronous: true},
		Elections:    system.Elections{Ratio: 1},
		Failpoints:   Points(),
		CommitCost:   expectedCost,
		Configure:    configure,
	}
}

func configure(s *system.System, _ map[string]string) (err error) {
	s.Open, err = Open(DefaultConfig())
	return err
}

func expectedCost(n int) results.Expected {
	cost := Cost(n)
	return results.Expected{
		Formula: results.TxnCost{Messages: float64(cost.Messages), Forced: float64(cost.Forced), Delays: float64(cost.Delays)},
		Source:  "Skeen 1981, Nonblocking Commit Protocols",
		Differs: "Gray and Lamport give no costs for three-phase commit. Compared with two-phase commit, it adds one round of messages, one fsync per participant and two message delays.",
	}
}
