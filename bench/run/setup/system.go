package setup

import (
	"maps"
	"time"

	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
	"nines/results"
)

// A System has what all systems under test have. [nines/bench/run/registry.System] documents the fields that it shares.
type System struct {
	Name, About string
	Nodes       int
	Resizable   bool
	Caps        chaos.Caps
	Latest      int
	Points      []string
	Settings    []Setting
	Prepare     func(settings map[string]string) (Prepared, error)

	// Declaration is set for a declared system that is not built in.
	Declaration *system.System
	// Reference marks an implementation that was written for nines.
	Reference bool
	// Module is the path of the library that the system wraps, or "".
	Module string
	// LibraryDefaults are the settings, as NAME=VALUE, with which the system behaves as its library does by default.
	// A scorecard applies them.
	LibraryDefaults []string
	// Refuses returns why a kind of fault is not injected, whatever Caps says, or nil. It may be nil.
	Refuses func(kind string) error
	// Operations are the only kinds of operation that its client has. Nil stands for all.
	Operations []bench.Kind
	// Service marks an ordinary Go service, which has its own log and no failpoints.
	Service bool
	// Adjust, if set, may change the cluster of an in-process trial before the trial's clock starts.
	Adjust func(*Spec, *inproc.Config)
}

// A Setting is a configuration option of a system.
type Setting = system.Setting

// Prepared is a system with its settings, ready to start.
type Prepared struct {
	Guarantees results.Guarantees
	// OfPower reports that the data loss allowed by Guarantees.Forgets requires a power loss. Under
	// other faults, all acknowledged writes must survive.
	OfPower bool
	// Fits returns an error if the system cannot run on that many nodes. It is nil if any number works.
	Fits func(nodes int) error
	// FitsTiming returns an error if the settings conflict with these timeouts. It may be nil.
	FitsTiming func(replica.Timing) error
	// FitsLease returns an error unless the server grants a lease of exactly that length. It may be nil.
	FitsLease func(t replica.Timing, lease time.Duration) error
	// Owner returns the node that owns a key, from 0 to nodes-1, or with Shards the shard. It is nil unless the
	// system is sharded and its keys have fixed owners.
	Owner func(key uint64, nodes int) int
	// Shards divides the nodes of a cluster that nines starts. It is nil unless the shards are groups of nodes.
	Shards func(nodes []string) []results.Shard
	// Expect returns the theoretical cost of a committed transaction with n participants, if all write
	// and one of them coordinates. It is nil if the cost is unknown.
	Expect func(n int) results.Expected
	// Tolerate returns the failures that a cluster of n nodes should survive. It is nil if that is
	// unknown.
	Tolerate func(n int) results.Tolerance
	// Departures returns the options that differ from the library's defaults. It is nil unless the system wraps a library.
	Departures func(replica.Timing, replica.Batch) []results.Departure
	// Notices is the system's failure detection timeout for its leader, if that is not the scenario's
	// election timeout.
	Notices time.Duration
	// OwnTiming reports that the scenario's timing does not apply, and the system's own is unknown.
	OwnTiming bool
	// TakesHeartbeat reports that the scenario's heartbeat interval applies in spite of OwnTiming.
	TakesHeartbeat bool
	// Synchronous reports that the system is correct only if messages and disks are never slow.
	Synchronous bool
	// Queues reports that the nodes can run on a single event loop; see [host.World].
	Queues bool
	// OwnFiles reports that the nodes write ordinary files instead of using the disks of the in-process host.
	OwnFiles bool
	// Qualifiers are those of [results.Implementation].
	Qualifiers []string
	// Start starts a cluster.
	Start func(inproc.Config) (bench.Cluster, error)
	// Review is that of [trial.Config]. It may be nil.
	Review func(bench.Cluster, *trial.Result, error) error
	// Simulate runs a negative control in the simulator, with its own load and faults. It is nil for
	// other systems.
	Simulate func() (results.Facts, sim.History, error)
}

// ReadOnly names the setting with which a trial writes nothing.
const ReadOnly = "read-only"

// AcceptUnknownQuota names the setting with which a trial writes to an existing cluster whose quota cannot be read.
const AcceptUnknownQuota = "accept-unknown-quota"

// WithDefaults returns the given settings, with defaults filled in for the missing ones.
func WithDefaults(known []Setting, given map[string]string) map[string]string {
	if len(known) == 0 {
		return nil
	}
	all := make(map[string]string)
	for _, set := range known {
		all[set.Name] = set.Default
	}
	maps.Copy(all, given)
	return all
}

func (s *System) prepare(given map[string]string) (Prepared, error) {
	return s.Prepare(WithDefaults(s.Settings, given))
}

func (s *System) settingNames() (names []string) {
	for _, set := range s.Settings {
		names = append(names, set.Name)
	}
	return names
}

// CheckNames returns an error if the system lacks one of the settings.
func (s *System) CheckNames(settings map[string]string) error {
	return system.CheckSettingNames(settings, s.Name, s.settingNames())
}

// Check validates the values of settings for a cluster with the given number of nodes.
func (s *System) Check(settings map[string]string, nodes int) error {
	p, err := s.prepare(settings)
	if err == nil && p.Fits != nil {
		err = p.Fits(nodes)
	}
	return err
}

// refusal returns why the system refuses one of the kinds of fault, or nil.
func (s *System) refusal(kinds ...string) error {
	if s.Refuses == nil {
		return nil
	}
	for _, kind := range kinds {
		if err := s.Refuses(kind); err != nil {
			return err
		}
	}
	return nil
}
