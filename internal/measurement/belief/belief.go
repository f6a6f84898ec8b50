// Package belief finds the periods in which the contenders of an election believed that they held the lock.
package belief

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
)

// A Period is the time from a [bench.Campaign] until its [bench.Resign].
type Period struct {
	Contender uint32
	Token     uint64
	From, To  time.Duration // To is bench.Never if the history ends first
	Campaign  int           // the index of its sample
}

// Recorded reports whether a sample begins or ends a period.
func Recorded(s *bench.Sample) bool {
	return s.Outcome == bench.OK && (s.Kind == bench.Campaign || s.Kind == bench.Resign)
}

// Periods returns the periods in the order in which they began. The samples may be in any order.
func Periods(samples []bench.Sample) (all []Period) {
	var changes []int
	for i := range samples {
		if Recorded(&samples[i]) {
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
		if s.Kind == bench.Campaign {
			open[s.User] = len(all)
			all = append(all, Period{Contender: s.User, Token: s.Arg, From: s.Done, To: bench.Never, Campaign: i})
		}
	}
	return all
}
