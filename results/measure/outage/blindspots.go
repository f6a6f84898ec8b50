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
	// Stalls are the periods in which the prober sent nothing although a probe was due, sorted and disjoint. A
	// gap must be long enough without them to count. They do not split an outage, but reduce its lower bound.
	Stalls []Outage
	// Reconnects are the periods in which the prober replaced its connections to a node, in any order. They are
	// like stalls, but only one of them can explain a gap: if it takes several, the connections were not the cause.
	Reconnects []Outage
}

// AddStall adds a period to the stalls, and merges it with those that it touches.
func (b *BlindSpots) AddStall(o Outage) { b.Stalls = Merge(b.Stalls, o) }

// Merge adds a period to a sorted and disjoint list, and joins it with those that it touches.
func Merge(list []Outage, o Outage) []Outage {
	first := sort.Search(len(list), func(i int) bool { return list[i].To >= o.From })
	end := first
	for ; end < len(list) && list[end].From <= o.To; end++ {
		o.From = min(o.From, list[end].From)
		o.To = max(o.To, list[end].To)
	}
	return slices.Replace(list, first, end, o)
}

// Intersects reports whether o overlaps a period, or contains an instant, of a sorted and disjoint list.
func Intersects(list []Outage, o Outage) bool {
	i := firstAfter(list, o.From)
	return i < len(list) && list[i].From <= o.To
}

// reconnecting returns how much of o the longest reconnect covers, and how much all of them cover. Those
// that began after the request that ended o was sent did not delay it.
func (b *BlindSpots) reconnecting(o Outage, sent time.Duration) (longest, all time.Duration) {
	var merged []Outage
	for _, r := range b.Reconnects {
		if r.overlaps(o) && r.From <= sent {
			longest = max(longest, min(r.To, o.To)-max(r.From, o.From))
			merged = Merge(merged, r)
		}
	}
	return longest, Overlap(merged, o)
}

// Hides reports whether an unobserved period overlaps o.
func (b *BlindSpots) Hides(o Outage) bool {
	return slices.ContainsFunc(b.Unobserved, o.overlaps)
}

// Remove returns the parts of o that were observed. If an unobserved period overlaps o, only the parts
// longer than minLength are kept.
func (b *BlindSpots) Remove(o Outage, minLength time.Duration) []Outage {
	parts := []Outage{o}
	for _, cut := range b.Unobserved {
		if !o.overlaps(cut) {
			continue
		}
		var rest []Outage
		for _, p := range parts {
			if !p.overlaps(cut) {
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
	for _, other := range list[firstAfter(list, o.From):] {
		if other.From >= o.To {
			break
		}
		sum += min(other.To, o.To) - max(other.From, o.From)
	}
	return sum
}

// Exceeds reports whether an outage of one node, or of one kind of operation, is not explained by the
// full outages: it overlaps none of them, or is longer than those by more than resolution.
func (o Outage) Exceeds(full []Outage, resolution time.Duration) bool {
	var explained time.Duration
	for _, other := range full[firstAfter(full, o.From):] {
		if other.From >= o.To {
			break
		}
		explained += other.Length()
	}
	return explained == 0 || o.Length()-explained > resolution
}

// firstAfter returns the index of the first period that ends after a time.
func firstAfter(list []Outage, at time.Duration) int {
	return sort.Search(len(list), func(i int) bool { return list[i].To > at })
}
