package record

import (
	"iter"
	"slices"
	"sort"
	"sync"
	"time"

	"nines/bench"
	"nines/internal/radixsort"
)

// Ops is a selection of a trial's operations, in the order of their due times. The zero value is empty.
type Ops struct {
	list []*bench.Sample

	// The operations of a packed trial are selected each time that they are unpacked.
	packed *packed
	period Period
	member func(*bench.Sample) bool
	count  func() int
}

// Each yields all operations in memory, in no particular order. As in [Ops.All], the caller must copy what it keeps.
func (t *Trial) Each(yield func(*bench.Sample) bool) { t.each(yield) }

func (in *Input) each(yield func(*bench.Sample) bool) {
	if in.packed != nil {
		Select(in, func(*bench.Sample) bool { return true }).All(yield)
		return
	}
	for i := range in.Samples {
		if !yield(&in.Samples[i]) {
			return
		}
	}
}

// Select returns the operations that member selects. member may be called again on every use of the result.
func Select(in *Input, member func(*bench.Sample) bool) Ops {
	if in.packed != nil {
		return in.packed.selection(Period{From: -bench.Never, To: bench.Never}, member)
	}
	list := filter(in.each, member)
	radixsort.By(list, func(s *bench.Sample) time.Duration { return s.Due })
	return Ops{list: list}
}

// contiguous returns a copy whose operations lie in memory in their order. They must not be packed.
func (o Ops) contiguous() Ops {
	samples := make([]bench.Sample, len(o.list))
	list := make([]*bench.Sample, len(o.list))
	for i, s := range o.list {
		samples[i] = *s
		list[i] = &samples[i]
	}
	return Ops{list: list}
}

// filter sizes its result in advance, because growing it would briefly double its memory.
func filter(all iter.Seq[*bench.Sample], member func(*bench.Sample) bool) []*bench.Sample {
	n := 0
	for s := range all {
		if member(s) {
			n++
		}
	}
	list := make([]*bench.Sample, 0, n)
	for s := range all {
		if member(s) {
			list = append(list, s)
		}
	}
	return list
}

func (p *packed) selection(period Period, member func(*bench.Sample) bool) Ops {
	o := Ops{packed: p, period: period, member: member}
	o.count = sync.OnceValue(func() (n int) {
		for range o.All {
			n++
		}
		return n
	})
	return o
}

// All yields the operations. A sample is valid only until the next one, so the caller must copy what it keeps.
func (o Ops) All(yield func(*bench.Sample) bool) {
	if o.packed != nil {
		o.packed.each(o.period, o.member, yield)
		return
	}
	slices.Values(o.list)(yield)
}

// Len returns the number of operations.
func (o Ops) Len() int {
	if o.packed != nil {
		return o.count()
	}
	return len(o.list)
}

// MaxLag returns the longest time by which the load generator was late with an operation that it sent.
func (o Ops) MaxLag() (worst time.Duration) {
	for s := range o.All {
		if s.Outcome != bench.Dropped {
			worst = max(worst, s.Lag())
		}
	}
	return worst
}

// DueIn returns the operations that were due in [from, to).
func (o Ops) DueIn(from, to time.Duration) Ops {
	if o.packed != nil {
		return o.packed.selection(Period{From: max(from, o.period.From), To: min(to, o.period.To)}, o.member)
	}
	before := func(at time.Duration) int {
		return sort.Search(len(o.list), func(i int) bool { return o.list[i].Due >= at })
	}
	return Ops{list: o.list[before(from):before(max(from, to))]}
}

// Where is like [Select].
func (o Ops) Where(member func(*bench.Sample) bool) Ops {
	if o.packed == nil {
		return Ops{list: filter(o.All, member)}
	}
	selected := o.packed.selection(o.period, func(s *bench.Sample) bool { return o.member(s) && member(s) })
	switch selected.Len() { // these cases save time in later passes
	case 0:
		return Ops{}
	case o.Len():
		return o
	}
	return selected
}
