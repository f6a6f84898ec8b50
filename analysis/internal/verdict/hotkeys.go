package verdict

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"nines/bench"
)

// A watch sends all its probes to a few keys, so parts by key would not fit in memory. But with only reads and writes
// of unique values, every anomaly lies within one value, or between two values of which each must precede the other:
// see package linear. The values that are in no such conflict can therefore move to other parts, with their write and
// their reads, and every check finds what it would find in the whole.

// hotFactor is how many times larger than intended a part must be to be split.
const hotFactor = 2

// A zone summarizes the write and the reads of one value.
type zone struct {
	value     uint64
	firstDone time.Duration
	lastSent  time.Duration
	key       uint32 // see [zones].keys
	rejected  bool
	stays     bool // it remains in the part that stands for its key
}

func byValue(a, b zone) int {
	if a.key != b.key {
		return cmp.Compare(a.key, b.key)
	}
	return cmp.Compare(a.value, b.value)
}

// zones holds the values of one part.
type zones struct {
	list []zone            // sorted by value
	keys map[uint64]uint32 // numbers the keys

	// By the number of a key, the last successful operations before the final reads.
	lastWrites, lastReads []bench.Sample
}

var errNotSplittable = errors.New("the operations are not only reads, and writes of unique values")

// split replaces a part with several smaller ones, if its operations allow that.
func (p *parts) split(i int) error {
	whole := p.list[i].index
	each := func(do func(*bench.Sample) error) error {
		return p.file.Each(whole, func(batch []bench.Sample) (err error) {
			for n := 0; n < len(batch) && err == nil; n++ {
				err = do(&batch[n])
			}
			return err
		})
	}
	z, err := zonesOf(each)
	if errors.Is(err, errNotSplittable) {
		return nil
	}
	if err != nil {
		return err
	}
	p.list[i].index = p.file.AddPart()
	pieces := make([]part, p.file.Len(whole)/p.size)
	for n := range pieces {
		pieces[n] = part{index: p.file.AddPart(), moved: true}
	}
	p.list = append(p.list, pieces...)
	seen := 0
	return each(func(s *bench.Sample) error {
		to := p.list[i]
		switch at, found := z.find(s); {
		case !hasValue(s), z.repeatsEmptyRead(s):
			to = pieces[seen%len(pieces)]
			seen++
		case found && !z.list[at].stays:
			to = pieces[at%len(pieces)]
		}
		return p.file.Add(to.index, s)
	})
}

// hasValue reports whether an operation sent or found a value.
func hasValue(s *bench.Sample) bool {
	return s.Outcome == bench.OK || s.Kind == bench.Write && s.Outcome != bench.Dropped
}

// repeatsEmptyRead reports whether s found nothing in a key that is never written, and is not the last to read it.
func (z *zones) repeatsEmptyRead(s *bench.Sample) bool {
	key := z.keys[s.Key]
	if s.Kind != bench.Read || s.Result != bench.IdleValue || s.Sent >= z.lastReads[key].Sent {
		return false
	}
	at, _ := z.find(s) // the initial value is the first of its key
	return at+1 == len(z.list) || z.list[at+1].key != key
}

// find returns the index of an operation's value.
func (z *zones) find(s *bench.Sample) (at int, found bool) {
	want := zone{key: z.keys[s.Key], value: s.Arg}
	if s.Kind == bench.Read {
		want.value = s.Result
	}
	at, found = slices.BinarySearchFunc(z.list, want, byValue)
	return at, found && hasValue(s)
}

// A pass calls a function with each operation of a part, until that fails.
type pass func(func(*bench.Sample) error) error

func zonesOf(each pass) (*zones, error) {
	z := &zones{keys: map[uint64]uint32{}}
	for _, step := range []func(pass) error{z.allocate, z.addWrites, z.addReads, z.keepEvidence} {
		if err := step(each); err != nil {
			return nil, err
		}
	}
	z.keepConflicts()
	return z, nil
}

// allocate numbers the keys, and adds their initial values.
func (z *zones) allocate(each pass) error {
	writes := 0
	err := each(func(s *bench.Sample) error {
		if s.Kind != bench.Read && s.Kind != bench.Write || bench.IsMismatch(s) || s.Done < s.Sent {
			return errNotSplittable
		}
		if _, known := z.keys[s.Key]; !known {
			z.keys[s.Key] = uint32(len(z.keys))
		}
		if s.Kind == bench.Write {
			writes++
		}
		return nil
	})
	z.list = make([]zone, 0, len(z.keys)+writes)
	for _, key := range z.keys {
		z.list = append(z.list, zone{key: key, value: bench.IdleValue, firstDone: -bench.Never, lastSent: -bench.Never, stays: true})
	}
	return err
}

func (z *zones) addWrites(each pass) error {
	err := each(func(s *bench.Sample) error {
		if s.Kind != bench.Write || !hasValue(s) {
			return nil
		}
		v := zone{key: z.keys[s.Key], value: s.Arg, firstDone: bench.Never, lastSent: s.Sent, rejected: s.Outcome == bench.Rejected}
		if s.Outcome == bench.OK {
			v.firstDone = s.Done
		}
		z.list = append(z.list, v)
		return nil
	})
	slices.SortFunc(z.list, byValue)
	for i := 1; i < len(z.list) && err == nil; i++ {
		if byValue(z.list[i-1], z.list[i]) == 0 {
			return errNotSplittable
		}
	}
	return err
}

func (z *zones) addReads(each pass) error {
	return each(func(s *bench.Sample) error {
		if s.Kind != bench.Read {
			return nil
		}
		if at, found := z.find(s); found {
			v := &z.list[at]
			v.firstDone = min(v.firstDone, s.Done)
			v.lastSent = max(v.lastSent, s.Sent)
			v.stays = v.stays || v.rejected || s.Class == bench.Final
		}
		return nil
	})
}

// keepEvidence keeps the values that were read before they were written. It also keeps the last successful write and
// read of each key, by which the checks know that the key has any.
func (z *zones) keepEvidence(each pass) error {
	z.lastWrites = make([]bench.Sample, len(z.keys))
	z.lastReads = make([]bench.Sample, len(z.keys))
	err := each(func(s *bench.Sample) error {
		last := &z.lastReads[z.keys[s.Key]]
		if s.Kind == bench.Write {
			last = &z.lastWrites[z.keys[s.Key]]
			if at, found := z.find(s); found && z.list[at].firstDone < s.Sent {
				z.list[at].stays = true
			}
		}
		if s.Outcome == bench.OK && s.Class != bench.Final && (last.Outcome != bench.OK || s.Sent >= last.Sent) {
			*last = *s
		}
		return nil
	})
	for _, s := range slices.Concat(z.lastWrites, z.lastReads) {
		if at, found := z.find(&s); found {
			z.list[at].stays = true
		}
	}
	return err
}

// keepConflicts keeps each value that conflicts with a later one, and all values that begin within its zone.
func (z *zones) keepConflicts() {
	slices.SortFunc(z.list, func(a, b zone) int { return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.firstDone, b.firstDone)) })
	keptUntil := 0
	for i := range z.list {
		v := &z.list[i]
		within := func(j int) bool { return j < len(z.list) && z.list[j].key == v.key && z.list[j].firstDone < v.lastSent }
		j := i + 1
		for within(j) && z.list[j].lastSent <= v.firstDone {
			j++
		}
		if within(j) {
			for keptUntil = max(keptUntil, j); within(keptUntil); {
				keptUntil++
			}
		}
		v.stays = v.stays || i < keptUntil
	}
	slices.SortFunc(z.list, byValue)
}
