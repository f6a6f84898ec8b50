package raft

import (
	"errors"
	"fmt"
	"strings"

	"nines/adapters/system"
	"nines/chaos"
	"nines/internal/quantity"
	"nines/results/measure/quorum"
)

// System declares the system raft.
func System() system.System {
	return system.System{
		Name:         "raft",
		About:        "Raft as in the paper, for experiments on elections. The later additions of Raft libraries are off or absent",
		Deduplicates: true,
		EventLoop:    true,
		Quorum:       system.Quorum{Source: quorum.RaftSource},
		Guarantees:   system.Guarantees{Acknowledged: "a majority has it on disk"},
		Unsupported:  chaos.CanMember,
		Failpoints:   Points(),
		Configure:    configure,
		Settings: []system.Setting{
			{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (ReadIndex) or local (may be stale)"},
			{Name: "prevote", Default: "false", About: "Run a pre-vote round before each election"},
			{Name: "checkquorum", Default: "false", About: "Make a leader step down when it loses contact with a majority, and make followers ignore candidates while they hear from a leader"},
			{Name: "election", Default: "", About: "Range of election timeouts, such as 150ms..300ms, which must exceed the heartbeat interval. Defaults to the scenario's timing.election"},
		},
	}
}

func configure(s *system.System, values map[string]string) (err error) {
	cfg := DefaultConfig()
	cfg.Reads = Reads(values["reads"])
	if err := errors.Join(
		system.ParseSetting(values, "prevote", &cfg.PreVote, system.ParseBool),
		system.ParseSetting(values, "checkquorum", &cfg.CheckQuorum, system.ParseBool),
		system.ParseSetting(values, "election", &cfg.Election, parseTimeouts),
	); err != nil {
		return err
	}
	s.Guarantees.Reads = system.Reads(cfg.Reads)
	s.Elections.Timeout = cfg.Election.Least
	s.Open, err = Open(cfg)
	return err
}

// parseTimeouts reads a range such as 150ms..300ms.
func parseTimeouts(text string) (Range, error) {
	if text == "" {
		return Range{}, nil
	}
	low, high, ok := strings.Cut(text, "..")
	least, err1 := quantity.Duration(strings.TrimSpace(low))
	most, err2 := quantity.Duration(strings.TrimSpace(high))
	if !ok || err1 != nil || err2 != nil || least <= 0 || most < least {
		return Range{}, fmt.Errorf("%q: want the minimum and maximum timeout, such as 150ms..300ms", text)
	}
	return Range{Least: least, Most: most}, nil
}
