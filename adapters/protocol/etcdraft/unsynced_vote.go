package etcdraft

import (
	"nines/adapters/disk"
	"nines/adapters/replica/step"
)

// NewUnsyncedVote wraps a correct machine constructor to plant a bug: votes are not durable. A restarted
// node forgets its vote and any term after its last entry. It may then vote twice, so that two nodes
// lead in one term (Raft, section 5.2).
func NewUnsyncedVote(right step.New) step.New {
	return func(cfg step.Config) (step.Machine, error) {
		m, err := right(cfg)
		return &unsyncedVote{m}, err
	}
}

type unsyncedVote struct{ step.Machine }

// Recover discards the vote.
func (u *unsyncedVote) Recover(s step.Stable) error {
	kept := s
	kept.Records = nil
	term, commit := uint64(bootTerm), uint64(bootIndex)
	for _, r := range s.Records {
		switch r.Kind {
		case recordState:
			n, err := decodeNumbers(r, 3)
			if err != nil {
				return err
			}
			commit = n[2]
			continue
		case recordEntry:
			e, err := decodeEntry(r)
			if err != nil {
				return err
			}
			term = e.GetTerm()
		}
		kept.Records = append(kept.Records, r)
	}
	kept.Records = append(kept.Records, disk.Record(numbersRecord(recordState, term, 0, commit)))
	return u.Machine.Recover(kept)
}
