// Package protocols lists the built-in systems that run inside the trial's process. Unlike the registry in package
// adapters, it imports no real server and none of their clients.
//
// This package is an implementation detail of nines.
package protocols

import (
	"slices"

	"nines/adapters/protocol/calvin"
	"nines/adapters/protocol/epaxos"
	"nines/adapters/protocol/omnipaxos"
	"nines/adapters/protocol/paxos"
	"nines/adapters/protocol/paxoscommit"
	"nines/adapters/protocol/percolator"
	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/single"
	"nines/adapters/protocol/threepc"
	"nines/adapters/protocol/twopc"
	"nines/adapters/protocol/twopcraft"
	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/bench/run/setup"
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
