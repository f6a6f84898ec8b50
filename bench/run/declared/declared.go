// Package declared turns the declaration of a system into what a trial needs.
//
// This package is an implementation detail of nines.
package declared

import (
	"cmp"
	"maps"
	"slices"

	"nines/adapters/commit"
	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/shard"
)

// StrictSerializable is the isolation level of systems that apply transactions serially or use strict
// two-phase locking.
const StrictSerializable = "strict-serializable"

// System returns the registry's row for a declaration.
func System(s system.System) setup.System {
	row := setup.System{
		Name: s.Name, About: s.About, Nodes: s.Nodes, Resizable: s.Resizable, Caps: setup.HostCaps &^ unsupported(&s),
		Latest: s.Elections.Ratio, Points: s.Failpoints, Settings: s.Settings, Module: s.Library.Module,
		Prepare: func(settings map[string]string) (setup.Prepared, error) {
			configured, err := s.With(settings)
			if err != nil {
				return setup.Prepared{}, err
			}
			return prepare(&configured), nil
		},
	}
	for _, name := range slices.Sorted(maps.Keys(s.Library.Defaults)) {
		row.LibraryDefaults = append(row.LibraryDefaults, name+"="+s.Library.Defaults[name])
	}
	return row
}

// unsupported returns the faults that the system excludes, and those that its design leaves nothing to act on.
func unsupported(s *system.System) chaos.Caps {
	const ofLeader = chaos.CanLead | chaos.CanTransfer | chaos.CanMember
	caps := s.Unsupported
	switch {
	case isSingleNode(s):
		caps |= ofLeader | chaos.CanLink | chaos.CanDouble | chaos.CanAppend
	case nodesAreShards(s): // they share no log
		caps |= ofLeader | chaos.CanAppend
	case s.Leaderless:
		caps |= ofLeader
	case s.Sharded: // the host cannot add a node to a shard
		caps |= chaos.CanMember
	}
	if !s.EventLoop { // its goroutines may use package time
		caps |= chaos.CanPause
	}
	if s.OwnFiles {
		caps |= chaos.OwnFilesLack
	}
	if len(s.Failpoints) == 0 {
		caps |= chaos.CanPoint
	}
	return caps
}

func isSingleNode(s *system.System) bool { return s.Nodes == 1 && !s.Resizable }

func nodesAreShards(s *system.System) bool { return s.Sharded && s.Replicas == 0 }

// prepare describes a system whose settings have been applied.
func prepare(s *system.System) setup.Prepared {
	if s.Sharded && s.Owner == nil {
		s.Owner = commit.Owner
	}
	p := setup.Prepared{
		Guarantees:  guarantees(s),
		Fits:        func(nodes int) error { return checkSize(s, nodes) },
		FitsTiming:  s.Elections.Check,
		Owner:       s.Owner,
		Expect:      s.CommitCost,
		Tolerate:    Tolerance(s),
		Departures:  s.Library.Departures,
		Notices:     s.Elections.Timeout,
		Synchronous: s.Guarantees.Synchronous,
		OwnFiles:    s.OwnFiles,
		Qualifiers:  s.Qualifiers,
		Queues:      s.EventLoop,
		Start:       func(cfg inproc.Config) (bench.Cluster, error) { return start(s, cfg) },
	}
	if s.Library.Module != "" && p.Departures == nil {
		p.Departures = func(replica.Timing, replica.Batch) []system.Departure { return nil }
	}
	if s.Replicas > 0 {
		p.Shards = func(nodes []string) []results.Shard { return shard.Consecutive(nodes, s.Replicas) }
	}
	return p
}

func guarantees(s *system.System) results.Guarantees {
	own := &s.Guarantees
	g := results.Guarantees{
		Reads:           string(cmp.Or(own.Reads, system.LinearizableReads)),
		Durability:      "the kill of every node at once",
		Replicated:      !s.Sharded,
		Partitioned:     s.Sharded,
		Leaderless:      s.Leaderless && !nodesAreShards(s),
		ReportsOutcomes: own.ReportsOutcomes,
	}
	if own.Isolation != system.NoTransactions {
		g.Txns = cmp.Or(own.Isolation, StrictSerializable)
	}
	switch {
	case own.Survives != "":
		g = g.WithDurability(own.Survives, false)
	case isSingleNode(s):
		g.Durability = "the kill of the node"
	}
	if own.Acknowledged != "" {
		g.Durability += ": answered when " + own.Acknowledged
	}
	return g
}

func start(s *system.System, cfg inproc.Config) (bench.Cluster, error) {
	cfg.Points = s.Failpoints
	cfg.Leaderless = s.Leaderless || nodesAreShards(s)
	cfg.Lacks = unsupported(s)
	cfg.OwnFiles = s.OwnFiles
	if s.Replicas > 0 {
		cfg.Shards = shard.ConsecutiveMap(cfg.Nodes, s.Replicas, s.Owner)
	}
	if cfg.Queued {
		return inproc.Queue(cfg, s.Open)
	}
	return inproc.Start(cfg, s.Open)
}
