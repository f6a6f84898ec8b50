package nodestate

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"
)

// A Period includes From, and excludes To. It is empty if something began and ended in one instant of virtual time.
type Period struct{ From, To time.Duration }

// A track has the periods in which one thing was true, such as that a node was paused.
//
// Invariant, after merged: no period ends before it begins, and none begins before the previous one ends. So both
// ends are sorted, and every query is a binary search.
type track []Period

// merged sorts the periods, and joins those that overlap. Two that only touch stay apart, because the first fault
// was healed before the second was injected, which takes no time only in virtual time.
func (t track) merged() track {
	slices.SortFunc(t, func(a, b Period) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	var out track
	for _, p := range t {
		if last := len(out) - 1; last >= 0 && p.From < out[last].To {
			out[last].To = max(out[last].To, p.To)
		} else {
			out = append(out, p)
		}
	}
	return out
}

// check returns an error if the invariant is broken.
func (t track) check() error {
	for i, p := range t {
		if p.To < p.From {
			return fmt.Errorf("the period %v ends before it begins", p)
		}
		if i > 0 && p.From < t[i-1].To {
			return fmt.Errorf("the period %v begins before %v ends", p, t[i-1])
		}
	}
	return nil
}

// covers reports whether one period includes all of p.
func (t track) covers(p Period) bool {
	i := sort.Search(len(t), func(i int) bool { return t[i].To >= p.To })
	return i < len(t) && t[i].From <= p.From
}

// overlaps reports whether some period begins before p ends, and ends after p begins.
func (t track) overlaps(p Period) bool {
	i := sort.Search(len(t), func(i int) bool { return t[i].To > p.From })
	return i < len(t) && t[i].From < p.To
}

// instants are sorted, and have no duplicates.
type instants []time.Duration

// endsOf returns when the periods of the tracks begin or end. An empty period changes the state of no instant.
func endsOf(tracks []track) instants {
	var all instants
	for _, t := range tracks {
		for _, p := range t {
			if p.From < p.To {
				all = append(all, p.From, p.To)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// within returns the instants in [from, to).
func (s instants) within(from, to time.Duration) []time.Duration {
	first, _ := slices.BinarySearch(s, from)
	end, _ := slices.BinarySearch(s, to)
	return slices.Clone(s[first:max(first, end)])
}
