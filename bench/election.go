package bench

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// The history of an [Election] has these samples beside its probes and final reads:
//
//   - A guarded write is a [Write] with the [Token] of its contender. If it was accepted, it has a [Revision]. If the
//     server refused it because the contender had been deposed, it has [ReasonFenced].
//   - A [Campaign] marks when a contender begins to believe that it holds the lock, and a [Resign] when it stops.

// ErrFenced is the error of a guarded write that the server has refused, because its sender no longer holds the lock.
var ErrFenced = fmt.Errorf("the contender no longer holds the lock: %w", ErrRejected)

// ContenderName returns the name of the contender with a number, which counts from 1.
func ContenderName(number uint32) string { return "c" + strconv.FormatUint(uint64(number), 10) }

// A Belief is the time from a [Campaign] until its [Resign].
type Belief struct {
	Contender uint32
	Token     Token
	From, To  time.Duration // To is Never if the history ends first
	Campaign  int           // the index of its sample
}

// RecordsBelief reports whether a sample begins or ends a [Belief].
func RecordsBelief(s *Sample) bool {
	return s.Outcome == OK && (s.Kind == Campaign || s.Kind == Resign)
}

// Beliefs returns the beliefs in the order in which they began. The samples may be in any order.
func Beliefs(samples []Sample) (all []Belief) {
	var changes []int
	for i := range samples {
		if RecordsBelief(&samples[i]) {
			changes = append(changes, i)
		}
	}
	slices.SortStableFunc(changes, func(a, b int) int { return cmp.Compare(samples[a].Done, samples[b].Done) })
	open := map[uint32]int{} // the index in all, by contender
	for _, i := range changes {
		s := &samples[i]
		if at, believed := open[s.Contender()]; believed {
			all[at].To = s.Done
			delete(open, s.Contender())
		}
		if s.Kind == Campaign {
			open[s.Contender()] = len(all)
			all = append(all, Belief{Contender: s.Contender(), Token: s.Token(), From: s.Done, To: Never, Campaign: i})
		}
	}
	return all
}
