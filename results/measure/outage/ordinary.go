package outage

import (
	"slices"
	"time"
)

const (
	// A stretch has at least this many successes, and lasts this long apart from its longest pause.
	stretchSuccesses = 20
	stretchLength    = time.Second

	minStretches    = 3 // the fewest of which an outage cannot raise the median
	fewStretches    = 10
	recentStretches = 60 // what a watch remembers
)

// stretches finds the ordinary pause of a series of times: the longest pause in its median stretch. An outage
// lies in one stretch however long it lasts. Jitter, errors and batching are in all of them.
type stretches struct {
	longest []time.Duration // of each complete stretch
	first   []time.Duration // all pauses, until there are enough stretches

	// The current stretch:
	successes     int
	length, worst time.Duration
}

// add adds the pause before a success, and reports whether that completes a stretch.
func (s *stretches) add(pause time.Duration) (complete bool) {
	if !s.enough() {
		s.first = append(s.first, pause)
	}
	s.successes++
	s.length += pause
	s.worst = max(s.worst, pause)
	if s.successes < stretchSuccesses || s.length-s.worst < stretchLength {
		return false
	}
	*s = stretches{longest: append(s.longest, s.worst), first: s.first}
	return true
}

func (s *stretches) enough() bool { return len(s.longest) >= minStretches }

// ordinary returns the ordinary pause. Outages can be in most of a few stretches, so with fewer than the given
// number it is at most twice that of the best one.
func (s *stretches) ordinary(few int) time.Duration {
	switch {
	case !s.enough():
		return s.ordinaryWithoutStretches()
	case len(s.longest) < few:
		return min(Median(s.longest), 2*slices.Min(s.longest))
	}
	return Median(s.longest)
}

// ordinaryWithoutStretches returns the longest pause apart from the longest tenth, and at least three.
func (s *stretches) ordinaryWithoutStretches() time.Duration {
	n := len(s.first) - max(minStretches, len(s.first)/10)
	if n <= 0 {
		return 0
	}
	return slices.Sorted(slices.Values(s.first))[n-1]
}

// recent returns the ordinary pause of a watch, and forgets the old stretches.
func (s *stretches) recent() time.Duration {
	s.longest = s.longest[max(0, len(s.longest)-recentStretches):]
	return s.ordinary(recentStretches)
}

// faultFree finds the ordinary pause of the time without faults, so that a fault cannot raise the floor by which it
// is judged.
type faultFree struct {
	before  stretches // before the first fault
	outside stretches // also between and after the faults
}

// add adds a pause, which lasted from one success to the next.
func (f *faultFree) add(faults []Outage, between Outage, pause time.Duration) {
	if len(faults) == 0 || Intersects(faults, between) {
		return
	}
	if between.To < faults[0].From {
		f.before.add(pause)
	}
	f.outside.add(pause)
}

// ordinary prefers the time before the first fault, because the effects of a fault can outlast it. ok is false if
// there were no faults, or hardly any successes without them.
func (f *faultFree) ordinary() (pause time.Duration, ok bool) {
	if f.before.enough() {
		return f.before.ordinary(fewStretches), true
	}
	return f.outside.ordinary(fewStretches), len(f.outside.first) >= stretchSuccesses
}
