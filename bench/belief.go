package bench

import (
	"cmp"
	"slices"
	"time"
)

// A Belief is the time from a [Campaign] until its [Resign].
type Belief struct {
	Contender uint32
	Token     uint64
	From, To  time.Duration // To is bench.Never if the history ends first
	Campaign  int           // the index of its sample
}

// RecordsBelief reports whether a sample begins or ends a period.
func RecordsBelief(s *Sample) bool {
	return s.Outcome == OK && (s.Kind == Campaign || s.Kind == Resign)
}

// Beliefs returns the periods in the order in which they began. The samples may be in any order.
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
		if at, believed := open[s.User]; believed {
			all[at].To = s.Done
			delete(open, s.User)
		}
		if s.Kind == Campaign {
			open[s.User] = len(all)
			all = append(all, Belief{Contender: s.User, Token: s.Arg, From: s.Done, To: Never, Campaign: i})
		}
	}
	return all
}
