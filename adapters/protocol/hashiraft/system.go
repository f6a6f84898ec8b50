package hashiraft

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/chaos"
	"nines/internal/quantity"
	"nines/results/measure/quorum"
)

// System declares the system hashiraft.
func System() system.System {
	return system.System{
		Name:         "hashiraft",
		About:        "HashiCorp's Raft library (github.com/hashicorp/raft)",
		Deduplicates: true,
		Quorum:       system.Quorum{Source: quorum.RaftSource},
		Guarantees:   system.Guarantees{Acknowledged: "a majority has it on disk"},
		Elections:    system.Elections{Ratio: 2},
		Library:      system.Library{Module: "github.com/hashicorp/raft"},
		Unsupported:  chaos.CanSkew | chaos.CanDrift, // the library uses its own timers
		Configure:    configure,
		Settings: []system.Setting{
			{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (VerifyLeader) or local (may be stale)"},
			{Name: "prevote", Default: "true", About: "Run a pre-vote round before each election"},
			{Name: "leader-lease", Default: "", About: "How long a leader stays in office without hearing from a quorum, such as 1s. It is at most the election timeout, and by default half of it"},
			{Name: "pipeline", Default: "", About: "Maximum number of appends in flight to one follower (MaxRPCsInFlight), by default 2. More lower the latency between regions"},
		},
	}
}

func configure(s *system.System, values map[string]string) (err error) {
	cfg := DefaultConfig()
	cfg.Reads = Reads(values["reads"])
	if err := errors.Join(
		system.ParseSetting(values, "prevote", &cfg.PreVote, system.ParseBool),
		system.ParseOptionalSetting(values, "leader-lease", &cfg.LeaderLease, parseLease),
		system.ParseOptionalSetting(values, "pipeline", &cfg.Pipeline, parsePipeline),
	); err != nil {
		return err
	}
	s.Guarantees.Reads = system.Reads(cfg.Reads)
	s.Elections.Check = func(t replica.Timing) error { return checkLease(cfg.LeaderLease, t.Election) }
	s.Library.Departures = cfg.Departures
	s.Open, err = Open(cfg)
	return err
}

func parsePipeline(text string) (int, error) {
	depth, err := strconv.Atoi(text)
	if err != nil || depth < 1 || depth > maxRequests {
		return 0, fmt.Errorf("%q: want a number of appends from 1 to %d", text, maxRequests)
	}
	return depth, nil
}

func parseLease(text string) (time.Duration, error) {
	lease, err := quantity.Duration(text)
	if err != nil || lease <= 0 {
		return 0, fmt.Errorf("%q: want a positive duration, such as 1s", text)
	}
	return lease, nil
}

// checkLease applies the library's limits to a leader lease that was set.
func checkLease(lease, election time.Duration) error {
	const shortest = 5 * time.Millisecond
	if lease != 0 && (lease < shortest || lease > election) {
		return fmt.Errorf("leader-lease: %v: want at least %v, and at most the election timeout of %v", lease, shortest, election)
	}
	return nil
}
