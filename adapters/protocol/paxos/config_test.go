package paxos_test

import (
	"testing"

	"nines/adapters/protocol/paxos"
	"nines/testbed/support/golden"
)

func TestConfigValidate(t *testing.T) {
	reads := func(r paxos.Reads) paxos.Config { return paxos.Config{Reads: r} }
	quorums := func(p1, p2 int) paxos.Config {
		return paxos.Config{Reads: paxos.ReadIndex, Quorums: paxos.Quorums{Phase1: p1, Phase2: p2}}
	}
	messages := golden.Open(t)
	for name, tc := range map[string]struct {
		cfg   paxos.Config
		nodes int
		valid bool
	}{
		"1 node":             {paxos.DefaultConfig(), 1, true},
		"4 nodes":            {paxos.DefaultConfig(), 4, true},
		"lease":              {reads(paxos.ReadLease), 3, true},
		"quorums 5, 1":       {quorums(5, 1), 5, true},
		"quorums 0, 3":       {quorums(0, 3), 5, true},
		"quorums 3, 2":       {quorums(3, 2), 5, false},
		"quorums 0, 2":       {quorums(0, 2), 5, false},
		"quorums 6, 2":       {quorums(6, 2), 5, false},
		"quorums 3, -1":      {quorums(3, -1), 5, false},
		"no read mode":       {reads(""), 3, false},
		"classic with lease": {paxos.Config{Reads: paxos.ReadLease, Classic: true}, 3, false},
		"0 nodes":            {paxos.DefaultConfig(), 0, false},
	} {
		err := tc.cfg.Validate(tc.nodes)
		if !tc.valid {
			messages.Error(t, name, err)
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
