package paxos

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"nines/adapters/system"
	"nines/chaos"
)

// System declares the system paxos.
func System() system.System {
	return system.System{
		Name:         "paxos",
		About:        "Multi-Paxos with a stable leader, batching and pipelining",
		Deduplicates: true,
		EventLoop:    true,
		Quorum:       system.Quorum{Source: "Lamport 2001, Paxos Made Simple: a majority promises and accepts"},
		Guarantees:   system.Guarantees{Acknowledged: "a majority has it on disk"},
		Unsupported:  chaos.CanTransfer | chaos.CanMember,
		Failpoints:   Points(),
		Configure:    DefaultConfig().configure,
		Settings: []system.Setting{
			{Name: "reads", Default: "linearizable", About: "Read mode: linearizable (confirmed by a quorum), lease (served by the leader during its lease; not with paxos-classic) or local (may be stale)"},
			{Name: "quorums", Default: "", About: "Quorum sizes of phase 1 and phase 2 (Flexible Paxos), such as 4/2 for five nodes. The quorums must intersect. By default both are a majority"},
		},
	}
}

// ClassicSystem declares the system paxos-classic.
func ClassicSystem() system.System {
	cfg := DefaultConfig()
	cfg.Classic = true
	s := System()
	s.Name = "paxos-classic"
	s.About = "Leaderless Paxos: every proposal runs both phases"
	s.Leaderless = true
	s.Elections.Ratio = 1
	s.Configure = cfg.configure
	return s
}

func (c Config) configure(s *system.System, values map[string]string) (err error) {
	c.Reads = Reads(values["reads"])
	quorumsErr := system.ParseSetting(values, "quorums", &c.Quorums, parseQuorums)
	if q := c.Quorums; q != (Quorums{}) {
		const source = "Howard, Malkhi, Spiegelman 2016, Flexible Paxos: P1 = %d to elect, P2 = %d to serve; n − P2 while the leader stays up"
		s.Quorum = system.Quorum{Elect: q.Phase1, Serve: q.Phase2, Source: fmt.Sprintf(source, q.Phase1, q.Phase2)}
		s.Guarantees.Acknowledged = fmt.Sprintf("%d have it on disk", q.Phase2)
	}
	s.Guarantees.Reads = system.Reads(c.Reads)
	s.CheckNodes = c.Validate
	s.Open, err = Open(c)
	return errors.Join(quorumsErr, err)
}

// parseQuorums reads sizes such as 4/2.
func parseQuorums(text string) (Quorums, error) {
	if text == "" {
		return Quorums{}, nil
	}
	first, second, ok := strings.Cut(text, "/")
	one, err1 := strconv.Atoi(strings.TrimSpace(first))
	two, err2 := strconv.Atoi(strings.TrimSpace(second))
	if !ok || err1 != nil || err2 != nil || one < 1 || two < 1 {
		return Quorums{}, fmt.Errorf("%q: want the sizes for phase 1 and phase 2, such as 4/2", text)
	}
	return Quorums{Phase1: one, Phase2: two}, nil
}
