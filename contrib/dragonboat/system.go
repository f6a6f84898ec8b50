// Package dragonboat adapts the Raft library github.com/lni/dragonboat to nines. The library runs unchanged, with its
// transport and its log replaced by the simulated links and disks.
//
// The module's path is not below that of nines, so it can import only what any other adapter can.
package dragonboat

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/lni/dragonboat/v4/config"

	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/chaos"
)

// System declares the system dragonboat.
func System() system.System {
	defaults := defaultSettings()
	return system.System{
		Name:         "dragonboat",
		About:        "The dragonboat Raft library (github.com/lni/dragonboat/v4)",
		Qualifiers:   []string{"unreleased", "on Pebble"}, // v4 has no release, and its other log store makes fewer fsyncs
		Deduplicates: true,
		Guarantees:   system.Guarantees{Acknowledged: "a majority has it on disk"},
		Elections:    system.Elections{Ratio: 2, Check: checkTiming},
		Library:      system.Library{Module: "github.com/lni/dragonboat/v4"},
		Unsupported:  chaos.CanSkew | chaos.CanDrift, // the library uses its own timers
		Configure:    configure,
		Settings: []system.Setting{
			{Name: "prevote", Default: strconv.FormatBool(defaults.PreVote), About: "Run a pre-vote round before each election"},
			{Name: "checkquorum", Default: strconv.FormatBool(defaults.CheckQuorum), About: "Make a leader step down when it loses contact with a quorum"},
		},
	}
}

func configure(declaration *system.System, values map[string]string) error {
	parse := func(name string, into *bool) (err error) {
		if *into, err = strconv.ParseBool(values[name]); err != nil {
			return fmt.Errorf("%s: %q: want true or false", name, values[name])
		}
		return nil
	}
	var s settings
	if err := errors.Join(parse("prevote", &s.PreVote), parse("checkquorum", &s.CheckQuorum)); err != nil {
		return err
	}
	declaration.Open = s.open
	declaration.Library.Departures = s.departures
	return nil
}

// departures lists the options that differ from the library's defaults. The timeouts have no default.
func (s settings) departures(t replica.Timing, b replica.Batch) []system.Departure {
	option := func(name string, value, byDefault any) system.Departure {
		return system.Departure{Option: name, Value: fmt.Sprint(value), Default: fmt.Sprint(byDefault)}
	}
	ours, zero := s.replicaConfig(1, t, b), config.Config{}
	all := []system.Departure{
		option("CheckQuorum", ours.CheckQuorum, zero.CheckQuorum),
		option("PreVote", ours.PreVote, zero.PreVote),
		option("SnapshotEntries", ours.SnapshotEntries, zero.SnapshotEntries),
		option("CompactionOverhead", ours.CompactionOverhead, zero.CompactionOverhead),
		option("Expert.Engine", workers(engineConfig()), workers(config.GetDefaultEngineConfig())),
		option("Expert.LogDBFactory", "the log of nines", "Pebble"),
		option("Expert.TransportFactory", "the links of nines", "TCP"),
		option("Expert.FS", "memory", "the file system"),
	}
	return slices.DeleteFunc(all, func(d system.Departure) bool { return d.Value == d.Default })
}

func workers(e config.EngineConfig) string {
	return fmt.Sprintf("%d workers", e.ExecShards+e.CommitShards+e.ApplyShards+e.SnapshotShards+e.CloseShards)
}
