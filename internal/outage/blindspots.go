package outage

import (
	"slices"
	"sort"
	"time"
)

// BlindSpots are the periods in which missing responses say nothing about the service, because
// of the prober. The zero value has none.
type BlindSpots struct {
	// Unobserved are the periods in which the prober was suspended or had no network, in any
	// order. They are cut out of outages, because the service may have recovered in between.
	Unobserved []Outage
	// Stalls are the periods in which the prober was late with a probe, sorted and disjoint. A gap
	// must be long enough without them to count. They do not split an outage, but reduce its lower bound.
	Stalls []Outage
}

// AddStall adds a period to the stalls, and merges it with those that it touches.
func (b *BlindSpots) AddStall(o Outage) {
	first := sort.Search(len(b.Stalls), func(i int) bool { return b.Stalls[i].To >= o.From })
	end := first
	for ; end < len(b.Stalls) && b.Stalls[end].From <= o.To; end++ {
		o.From, o.To = min(o.From, b.Stalls[end].From), max(o.To, b.Stalls[end].To)
	}
	b.Stalls = slices.Replace(b.Stalls, first, end, o)
}

// Hides reports whether an unobserved period overlaps o.
func (b *BlindSpots) Hides(o Outage) bool {
	return slices.ContainsFunc(b.Unobserved, func(cut Outage) bool { return o.From < cut.To && cut.From < o.To })
}

// Remove returns the parts of o that were observed. If an unobserved period overlaps o, only the parts
// longer than minLength are kept.
func (b *BlindSpots) Remove(o Outage, minLength time.Duration) []Outage {
	parts := []Outage{o}
	for _, cut := range b.Unobserved {
		if o.To <= cut.From || cut.To <= o.From {
			continue
		}
		var rest []Outage
		for _, p := range parts {
			if p.To <= cut.From || cut.To <= p.From {
				rest = append(rest, p)
				continue
			}
			if cut.From-p.From > minLength {
				rest = append(rest, Outage{From: p.From, To: cut.From, Censored: true})
			}
			if p.To-cut.To > minLength {
				rest = append(rest, Outage{From: cut.To, To: p.To, Censored: p.Censored})
			}
		}
		parts = rest
	}
	return parts
}

// Overlap returns how much of o is covered by the periods in list, which are sorted and disjoint.
func Overlap(list []Outage, o Outage) (sum time.Duration) {
	first := sort.Search(len(list), func(i int) bool { return list[i].To > o.From })
	for _, other := range list[first:] {
		if other.From >= o.To {
			break
		}
		sum += min(other.To, o.To) - max(other.From, o.From)
	}
	return sum
}

// Exceeds reports whether an outage of one node, or of one kind of operation, is not explained by the
// full outages: it overlaps none of them, or lasts more than resolution beyond the overlap.
func (o Outage) Exceeds(full []Outage, resolution time.Duration) bool {
	shared := Overlap(full, o)
	return shared == 0 || o.Length()-shared > resolution
}
