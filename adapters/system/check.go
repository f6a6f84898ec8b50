package system

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"nines/chaos"
	"nines/internal/suggest"
	"nines/results"
)

// With returns the declaration for some values of its settings, and the defaults of the others. The result has no
// settings left. It returns an error if a value or a field is wrong.
func (s System) With(settings map[string]string) (System, error) {
	if err := s.checkSettings(); err != nil {
		return System{}, err
	}
	values := make(map[string]string)
	for _, setting := range s.Settings {
		values[setting.Name] = setting.Default
	}
	if err := s.checkKnown(settings); err != nil {
		return System{}, err
	}
	maps.Copy(values, settings)

	configured := s
	if s.Configure != nil {
		if err := s.Configure(&configured, values); err != nil {
			return System{}, err
		}
	}
	configured.Settings = nil
	configured.Configure = nil
	configured.Library.Defaults = nil
	if err := cmp.Or(s.checkKeptBy(&configured), configured.checkFields()); err != nil {
		return System{}, err
	}
	return configured, nil
}

func (s *System) checkSettings() error {
	if len(s.Settings) > 0 && s.Configure == nil {
		return errors.New("System.Settings would have no effect: set System.Configure, which applies them")
	}
	// A scenario gives the settings beside the fields that every system has, and beside those of real servers.
	reserved := []string{
		"system", "label", "nodes", "guarantees", "declared-by", "definition",
		"args", "env", "config", "endpoints", "selector", "leader-label", "read-only", "upgrade-to",
		"accept-unknown-quota",
	}
	seen := make(map[string]bool)
	for i, setting := range s.Settings {
		switch {
		case setting.Name == "":
			return fmt.Errorf("System.Settings[%d].Name is empty: want the name that scenarios use", i)
		case seen[setting.Name] || slices.Contains(reserved, setting.Name):
			return fmt.Errorf("System.Settings[%d].Name: %q already has a meaning: choose another name", i, setting.Name)
		}
		seen[setting.Name] = true
	}
	if err := s.checkKnown(s.Library.Defaults); err != nil {
		return fmt.Errorf("System.Library.Defaults: %w", err)
	}
	return nil
}

func (s *System) checkKnown(values map[string]string) error {
	var names []string
	for _, setting := range s.Settings {
		names = append(names, setting.Name)
	}
	return CheckSettingNames(values, s.Name, names)
}

// checkKeptBy compares the fields that a scenario needs before it has read the settings.
func (s *System) checkKeptBy(configured *System) error {
	var field string
	switch {
	case s.Name != configured.Name:
		field = "Name"
	case s.Nodes != configured.Nodes:
		field = "Nodes"
	case s.Resizable != configured.Resizable:
		field = "Resizable"
	case s.Sharded != configured.Sharded:
		field = "Sharded"
	case s.OwnFiles != configured.OwnFiles:
		field = "OwnFiles"
	default:
		return nil
	}
	return fmt.Errorf("System.Configure changed System.%s, which cannot depend on settings: set it in the declaration", field)
}

func (s *System) checkFields() error {
	switch {
	case s.Name == "":
		return errors.New("System.Name is empty: want the name that scenarios use")
	case s.Open == nil:
		return errors.New("System.Open is nil: want the function that starts a node")
	case s.OwnFiles && s.EventLoop:
		return errors.New("System.EventLoop needs the modeled disk of Env.Disk: remove it or System.OwnFiles")
	case s.Elections.Ratio < 0:
		return fmt.Errorf("System.Elections.Ratio is %d: want 0 or more", s.Elections.Ratio)
	case s.Elections.Timeout < 0:
		return fmt.Errorf("System.Elections.Timeout is %v: want 0 or more", s.Elections.Timeout)
	}
	return cmp.Or(s.checkLayout(), s.Guarantees.check(), s.checkFailpoints())
}

func (s *System) checkLayout() error {
	nodesAreShards := s.Sharded && s.Replicas == 0
	switch {
	case s.Nodes < 0:
		return fmt.Errorf("System.Nodes is %d: want a cluster size, or 0 for any", s.Nodes)
	case s.Resizable && s.Nodes == 0:
		return errors.New("System.Resizable needs a default size in System.Nodes: set both or neither")
	case s.Replicas < 0:
		return fmt.Errorf("System.Replicas is %d: want the size of a shard, or 0 if each node is one", s.Replicas)
	case s.Replicas > 0 && !s.Sharded:
		return errors.New("System.Replicas is the size of a shard: set System.Sharded too, or set System.Nodes instead")
	case s.Owner != nil && !s.Sharded:
		return errors.New("System.Owner assigns keys to shards: set System.Sharded too")
	case s.Replicas > 0 && !s.Resizable && s.Nodes%s.Replicas != 0:
		return fmt.Errorf("System.Nodes is %d: want a multiple of System.Replicas, which is %d", s.Nodes, s.Replicas)
	case s.Quorum.Elect < All || s.Quorum.Serve < All:
		return errors.New("System.Quorum has a negative size: want a number of nodes, Majority or All")
	case nodesAreShards && max(s.Quorum.Elect, s.Quorum.Serve) > 1:
		return errors.New("System.Quorum applies to each shard, which has one node: remove it, or set System.Replicas")
	}
	return nil
}

func (g *Guarantees) check() error {
	return cmp.Or(
		checkLevel("Reads", g.Reads, LinearizableReads, LeaseReads, StaleLeaseReads, LocalReads),
		checkLevel("Isolation", g.Isolation, "strict-serializable", "serializable", "snapshot-isolation", "read-committed", NoTransactions),
		checkLevel("Survives", g.Survives, results.DurableOnPowerLoss, results.DurableOnCrash, results.DurableUntilRestart, results.DurableNever),
	)
}

// checkLevel refuses a misspelled guarantee, which would turn its check off.
func checkLevel[Level ~string](field string, level Level, known ...Level) error {
	if level == "" || slices.Contains(known, level) {
		return nil
	}
	return fmt.Errorf("System.Guarantees.%s is %q: want one of %q", field, level, known)
}

func (s *System) checkFailpoints() error {
	var known []string
	for _, point := range chaos.PointWords() {
		known = append(known, point.Name)
	}
	for _, name := range s.Failpoints {
		if !slices.Contains(known, name) {
			return fmt.Errorf("System.Failpoints: %w", suggest.Unknown("failpoint", name, known))
		}
	}
	return nil
}
