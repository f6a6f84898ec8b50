package percolator

import (
	"fmt"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/system"
)

// System declares the system percolator.
func System() system.System {
	const about = "Percolator's optimistic multi-version transactions, with snapshot isolation. " +
		"The shards are as in 2pc-raft, and the leader of the first is also the timestamp oracle"
	return declare("percolator", about, config{})
}

// BrokenSystem declares the negative control broken-lock-read.
func BrokenSystem() system.System {
	return declare("broken-lock-read", "percolator: a read skips a lock instead of waiting for its outcome", config{skipLocks: true})
}

func declare(name, about string, base config) system.System {
	return raftshard.Declare(system.System{
		Name:  name,
		About: about,
		Guarantees: system.Guarantees{
			Isolation:       "snapshot-isolation",
			Acknowledged:    "a majority of every written shard has it on disk",
			ReportsOutcomes: true,
		},
		Failpoints: points(),
		Configure:  base.configure,
		Settings: []system.Setting{
			{Name: "reads", Default: "linearizable", About: "How a leader serves reads and timestamps: linearizable (confirmed by a quorum, " +
				"as in 2pc-raft) or lease (from memory, as in TiDB, which needs accurate clocks)"},
		},
	})
}

func (c config) configure(s *system.System, values map[string]string) error {
	if err := c.groups.Parse(values); err != nil {
		return err
	}
	reads := system.Reads(values["reads"])
	if reads != system.LinearizableReads && reads != system.LeaseReads {
		return fmt.Errorf("reads: %q: want linearizable or lease", reads)
	}
	s.Guarantees.Reads = reads
	c.groups.Raft.Lease = reads == system.LeaseReads
	if !c.groups.Raft.Lease { // every timestamp then costs a round trip, unlike in TiDB
		s.Qualifiers = []string{"no leases"}
	}
	return c.groups.Configure(s, c.newNode)
}
