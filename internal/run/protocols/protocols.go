// Package protocols lists the built-in systems that run inside the trial's process. Unlike the registry in package
// adapters, it imports no real server and none of their clients.
package protocols

import (
	"slices"

	"nines/adapters/omnipaxos"
	"nines/adapters/paxos"
	"nines/adapters/paxoscommit"
	"nines/adapters/raft"
	"nines/adapters/single"
	"nines/adapters/system"
	"nines/adapters/threepc"
	"nines/adapters/twopc"
	"nines/internal/protocol/calvin"
	"nines/internal/protocol/epaxos"
	"nines/internal/protocol/percolator"
	"nines/internal/protocol/twopcraft"
	"nines/internal/run/declared"
	"nines/internal/run/setup"
)

// Declarations returns the built-in protocols.
func Declarations() []system.System {
	return slices.Concat(
		[]system.System{single.System()},
		etcdLibrary(),
		hashicorpLibrary(),
		[]system.System{
			paxos.System(),
			omnipaxos.System(),
			paxos.ClassicSystem(),
			raft.System(),
			twopc.System(),
			threepc.System(),
			paxoscommit.System(),
			twopcraft.System(),
			epaxos.System(),
			calvin.System(),
			percolator.System(),
		},
	)
}

// All returns the correct systems and the negative controls.
func All() setup.Systems { return append(Correct(), Broken()...) }

// Correct returns the systems that have no planted bug.
func Correct() []setup.System {
	all := []setup.System{nullSystem()}
	for _, s := range Declarations() {
		row := declared.System(s)
		row.Reference = s.Library.Module == ""
		all = append(all, row)
	}
	return all
}
