package protocols

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"nines/adapters/commit"
	"nines/adapters/omnipaxos"
	"nines/adapters/paxos"
	"nines/adapters/paxoscommit"
	"nines/adapters/raft"
	"nines/adapters/replica"
	"nines/adapters/threepc"
	"nines/adapters/twopc"
	"nines/internal/base/quantity"
	"nines/internal/run/setup"
	"nines/results"
)

// This file configures the protocols that nines implements itself.

func paxosSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (confirmed by a quorum), lease (served by the leader during its lease; not with paxos-classic) or local (may be stale)"},
		{Name: "quorums", Default: "", About: "Quorum sizes of phase 1 and phase 2 (Flexible Paxos), such as 4/2 for five nodes. The quorums must intersect. By default both are a majority"},
	}
}

func preparePaxos(s map[string]string, classic bool) (setup.Prepared, error) {
	cfg := paxos.DefaultConfig()
	cfg.Classic = classic
	cfg.Reads = paxos.Reads(s["reads"])
	err := setup.ParseSetting(s, "quorums", &cfg.Quorums, parseQuorums)
	open, openErr := paxos.Open(cfg)
	if err := errors.Join(err, openErr); err != nil {
		return setup.Prepared{}, err
	}
	p := stepMachines(open, paxos.Points(), results.Guarantees{
		Reads: string(cfg.Reads), Durability: quorumDurability(cfg.Quorums), Replicated: true, Leaderless: classic, Txns: StrictSerializable,
	})
	p.Fits, p.Tolerate = cfg.Validate, flexibleQuorumTolerance(cfg)
	return p, nil
}

func omnipaxosSettings() []setup.Setting {
	return []setup.Setting{{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (confirmed by a majority) or local (may be stale)"}}
}

func prepareOmnipaxos(s map[string]string) (setup.Prepared, error) {
	cfg := omnipaxos.Config{Reads: omnipaxos.Reads(s["reads"])}
	open, err := omnipaxos.Open(cfg)
	if err != nil {
		return setup.Prepared{}, err
	}
	p := stepMachines(open, omnipaxos.Points(), results.Guarantees{Reads: s["reads"], Durability: majorityDurability, Replicated: true, Txns: StrictSerializable})
	p.Fits, p.Tolerate = cfg.Validate, MajorityTolerance(omniPaxosSource, cfg.Reads == omnipaxos.ReadLocal)
	return p, nil
}

// quorumDurability returns the durability guarantee of Paxos with quorums q.
func quorumDurability(q paxos.Quorums) string {
	if q.Phase2 == 0 {
		return majorityDurability
	}
	return fmt.Sprintf("the kill of every node at once: answered when %d have it on disk", q.Phase2)
}

// parseQuorums reads sizes such as 4/2.
func parseQuorums(text string) (paxos.Quorums, error) {
	if text == "" {
		return paxos.Quorums{}, nil
	}
	first, second, ok := strings.Cut(text, "/")
	one, err1 := strconv.Atoi(strings.TrimSpace(first))
	two, err2 := strconv.Atoi(strings.TrimSpace(second))
	if !ok || err1 != nil || err2 != nil || one < 1 || two < 1 {
		return paxos.Quorums{}, fmt.Errorf("%q: want the sizes for phase 1 and phase 2, such as 4/2", text)
	}
	return paxos.Quorums{Phase1: one, Phase2: two}, nil
}

func raftSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (ReadIndex) or local (may be stale)"},
		{Name: "prevote", Default: "false", About: "Run a pre-vote round before each election"},
		{Name: "checkquorum", Default: "false", About: "Make a leader step down when it loses contact with a majority, and make followers ignore candidates while they hear from a leader"},
		{Name: "election", Default: "", About: "Range of election timeouts, such as 150ms..300ms, which must exceed the heartbeat interval. Defaults to the scenario's timing.election"},
	}
}

func prepareRaft(s map[string]string) (setup.Prepared, error) {
	cfg := raft.DefaultConfig()
	cfg.Reads = raft.Reads(s["reads"])
	if err := errors.Join(
		setup.ParseSetting(s, "prevote", &cfg.PreVote, parseBool),
		setup.ParseSetting(s, "checkquorum", &cfg.CheckQuorum, parseBool),
		setup.ParseSetting(s, "election", &cfg.Election, parseTimeouts),
	); err != nil {
		return setup.Prepared{}, err
	}
	open, err := raft.Open(cfg)
	if err != nil {
		return setup.Prepared{}, err
	}
	p := stepMachines(open, raft.Points(), results.Guarantees{Reads: string(cfg.Reads), Durability: majorityDurability, Replicated: true, Txns: StrictSerializable})
	p.Tolerate, p.Notices = MajorityTolerance(RaftSource, cfg.Reads == raft.ReadLocal), cfg.Election.Least
	return p, nil
}

// parseTimeouts reads a range such as 150ms..300ms.
func parseTimeouts(text string) (raft.Range, error) {
	if text == "" {
		return raft.Range{}, nil
	}
	low, high, ok := strings.Cut(text, "..")
	least, err1 := quantity.Duration(strings.TrimSpace(low))
	most, err2 := quantity.Duration(strings.TrimSpace(high))
	if !ok || err1 != nil || err2 != nil || least <= 0 || most < least {
		return raft.Range{}, fmt.Errorf("%q: want the minimum and maximum timeout, such as 150ms..300ms", text)
	}
	return raft.Range{Least: least, Most: most}, nil
}

func twopcSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "presume", Default: string(twopc.Nothing), About: "nothing, or abort for presumed abort: aborts are neither fsynced nor acknowledged, and a transaction that is unknown to its " +
			"coordinator counts as aborted"},
	}
}

func prepareTwopc(s map[string]string) (setup.Prepared, error) {
	cfg := twopc.DefaultConfig()
	cfg.Presume = twopc.Presume(s["presume"])
	open, err := twopc.Open(cfg)
	if err != nil {
		return setup.Prepared{}, err
	}
	return partitioned(open, twopc.Points(), expectTwopc), nil
}

func prepareThreepc(map[string]string) (setup.Prepared, error) {
	open, err := threepc.Open(threepc.DefaultConfig())
	if err != nil {
		return setup.Prepared{}, err
	}
	p := partitioned(open, threepc.Points(), expectThreepc)
	p.Synchronous = true
	return p, nil
}

func paxosCommitSettings() []setup.Setting {
	return []setup.Setting{
		{Name: "f", Default: "1", About: "Number of acceptors that may fail without blocking a transaction. Needs at least 2f+1 nodes"},
	}
}

func preparePaxosCommit(s map[string]string) (setup.Prepared, error) {
	cfg := paxoscommit.DefaultConfig()
	if err := setup.ParseSetting(s, "f", &cfg.F, parseCount); err != nil {
		return setup.Prepared{}, err
	}
	open, err := paxoscommit.Open(cfg)
	if err != nil {
		return setup.Prepared{}, err
	}
	p := partitioned(open, paxoscommit.Points(), expectPaxosCommit(cfg))
	p.Fits = cfg.Validate
	return p, nil
}

func parseCount(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%q: want a whole number, 0 or more", text)
	}
	return n, nil
}

// partitioned prepares a sharded system that runs an atomic commit protocol.
func partitioned(open replica.Open, points []string, expect func(n int) results.Expected) setup.Prepared {
	p := stepMachines(open, points, results.Guarantees{
		Reads:       "linearizable",
		Durability:  "the kill of every node at once: answered when the decision, and what every participant is to write, is on disk",
		Partitioned: true, Txns: StrictSerializable,
	})
	p.Owner, p.Expect, p.Tolerate = commit.Owner, expect, ShardedTolerance
	return p
}
