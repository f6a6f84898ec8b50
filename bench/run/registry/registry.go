// Package registry lists the systems that nines can run, and declares the settings and guarantees of the real servers.
//
// This package is an implementation detail of nines.
package registry

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	"nines/adapters/existing/footprint"
	"nines/adapters/server"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/chaos"
	"nines/internal/suggest"
)

// A System describes one system under test.
type System struct {
	Name  string
	About string // one-line description of the system
	// Aliases are other names of the system.
	Aliases []string
	// recordedAs is the name that [Lookup] gives the system, and so its results, if that is not Name.
	recordedAs string
	// Nodes is the system's fixed cluster size, or 0 if the size is configurable.
	Nodes int
	// Resizable means that Nodes only replaces the default size of a scenario.
	Resizable bool
	// Caps are the faults that the system supports, provided that the host does too.
	Caps chaos.Caps
	// Refuses returns why a real server does not support a kind of fault, whatever Caps says, or nil. It may be nil.
	Refuses func(kind string) error
	// Latest is the ratio of the longest to the shortest randomized election timeout: 2 for the Raft
	// libraries, and 1 if timeouts are fixed. It is 0 if the range is configurable or the system has no
	// election timeout.
	Latest int
	// Points are the protocol points (failpoints) at which faults can be injected.
	Points   []string
	Settings []Setting
	// Asked lists the settings that apply to an existing cluster. The others configure servers that
	// nines starts. It is nil if the system cannot connect to an existing cluster.
	Asked []string
	// Footprint is the storage that the writes of nines take in an existing cluster.
	Footprint footprint.Cost
	// Prepare parses a complete set of settings; see Effective.
	Prepare func(settings map[string]string) (Prepared, error)
	// Lacks returns an error that names a missing prerequisite other than Program, and how to install
	// it. It is nil if there are no other prerequisites.
	Lacks func(settings map[string]string) error
	// Ignores, if set, says where one of the given settings has no effect, or returns "". txns means that the workload has
	// transactions.
	Ignores func(name string, settings map[string]string, txns bool) string
	// Program is the binary of a real server. It is nil for in-process systems.
	Program *server.Program

	driver    driver       // set only for real servers
	inProcess setup.System // set only for the others
}

// A Setting is a configuration option of a system, with the fields Name, Default and About.
type Setting = setup.Setting

// Prepared is a system with its settings, ready to start.
type Prepared = setup.Prepared

// serverCaps returns the faults of every real server that nines starts, if its host supports them.
func serverCaps() chaos.Caps { return server.Caps | server.OfMachines | chaos.AllSiteCaps() }

// Systems returns the in-process systems. See [Broken] for the negative controls, and [Servers] for the
// real servers.
func Systems() []System { return slices.Clone(systems()) }

// systems builds the rows once, because planning looks up a system many times for each trial.
var systems = sync.OnceValue(func() []System { return inProcess(protocols.Correct()) })

// Broken returns the negative controls: systems with planted bugs that the checkers must detect. No
// default run includes them.
func Broken() []System { return inProcess(protocols.Broken()) }

func inProcess(systems []setup.System) (rows []System) {
	for _, s := range systems {
		rows = append(rows, InProcess(s))
	}
	return rows
}

// InProcess returns the row of a system whose nodes run in the trial's process.
func InProcess(s setup.System) System {
	return System{
		Name: s.Name, About: s.About, Nodes: s.Nodes, Resizable: s.Resizable, Caps: s.Caps, Latest: s.Latest,
		Points: s.Points, Settings: s.Settings, Prepare: s.Prepare, Refuses: s.Refuses, inProcess: s,
	}
}

// Common returns the system without what only real servers have.
func (s System) Common() setup.System {
	if s.inProcess.Name != "" {
		return s.inProcess
	}
	return setup.System{
		Name: s.Name, About: s.About, Nodes: s.Nodes, Resizable: s.Resizable, Caps: s.Caps, Latest: s.Latest, Points: s.Points,
		Settings: s.Settings, Prepare: s.Prepare,
	}
}

// Supports reports whether the system supports a kind of fault, provided that the host does too.
func (s *System) Supports(k *chaos.Kind) bool {
	return s.Caps.Lacks(k.Needs) == 0 && (s.Refuses == nil || s.Refuses(k.Name) == nil)
}

// Lookup finds a system by its name.
func Lookup(name string) (System, error) {
	var names []string
	for _, list := range []func() []System{systems, Servers, ClientsOnly, Broken, func() []System { return []System{URL()} }} {
		for _, s := range list() {
			if s.Name == name || slices.Contains(s.Aliases, name) {
				s.Name = cmp.Or(s.recordedAs, s.Name)
				return s, nil
			}
			names = append(names, s.Name)
		}
	}
	return System{}, suggest.Unknown("system", name, names)
}

// Effective returns the given settings, with defaults filled in for the missing ones.
func (s System) Effective(given map[string]string) map[string]string {
	return setup.WithDefaults(s.Settings, given)
}

// OfAsked returns the non-empty effective settings that apply to an existing cluster.
func (s System) OfAsked(effective map[string]string) map[string]string {
	all := make(map[string]string)
	for _, name := range s.Asked {
		if effective[name] != "" {
			all[name] = effective[name]
		}
	}
	return all
}

// Check validates settings for a cluster with the given number of nodes.
func (s System) Check(settings map[string]string, nodes int) error {
	common := setup.System{Name: s.Name, Settings: s.Settings, Prepare: s.Prepare}
	if err := common.CheckNames(settings); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		switch {
		case settings["endpoints"] != "" && !slices.Contains(s.Asked, name):
			return fmt.Errorf("setting %q: cannot be changed on an existing cluster", name)
		case Lodged(settings) && !slices.Contains(s.Asked, name):
			return fmt.Errorf("setting %q: cannot be changed on existing pods", name)
		}
	}
	return common.Check(settings, nodes)
}
