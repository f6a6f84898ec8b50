package protocols

import (
	"slices"

	"nines/adapters/system"
	"nines/internal/protocol/calvin"
	"nines/internal/protocol/epaxos"
	"nines/internal/protocol/percolator"
	"nines/internal/run/setup"
)

// unreserved is where a new protocol is listed. A program that was written before it may have its own system of the same
// name, which then takes its place.
func unreserved() []system.System {
	return []system.System{
		epaxos.System(),
		calvin.System(),
		percolator.System(),
	}
}

// unreservedControls is where the negative control of a new protocol is listed. nines explore exposes its bug.
func unreservedControls() []system.System {
	return []system.System{
		epaxos.BrokenSystem(),
		calvin.BrokenSystem(),
		percolator.BrokenSystem(),
		epaxos.StuckSystem(),
	}
}

// Unreserved returns the names of the new protocols, without their negative controls.
func Unreserved() (names []string) {
	for _, s := range unreserved() {
		names = append(names, s.Name)
	}
	return names
}

// Reserved returns those of the built-in names that a caller's system cannot have.
func Reserved(builtIn []string) []string {
	free := slices.Concat(unreserved(), unreservedControls())
	return slices.DeleteFunc(slices.Clone(builtIn), func(name string) bool {
		return slices.ContainsFunc(free, func(s system.System) bool { return s.Name == name })
	})
}

// With returns the built-in systems whose names the caller does not use, and then the caller's.
func With(own setup.Systems) setup.Systems {
	names := own.Names()
	builtIn := slices.DeleteFunc(All(), func(s setup.System) bool { return slices.Contains(names, s.Name) })
	return append(builtIn, own...)
}
