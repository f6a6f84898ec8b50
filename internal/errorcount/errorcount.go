// Package errorcount counts errors by their [Kind], in bounded memory.
package errorcount

import (
	"cmp"
	"maps"
	"slices"
)

// Other stands for the errors that were too rare to be counted separately.
const Other = "other errors"

// capacity is how many different errors are counted separately. Errors may contain keys, and then all differ.
const capacity = 20

// A Counter keeps the most frequent errors, however late they first occur. When it is full, a new error replaces
// the rarest one, as in the Space-Saving algorithm. No count is too high, and their sum is exact. The zero value is
// empty. It is not safe for concurrent use.
type Counter struct {
	entries []entry
	other   int
}

type entry struct {
	kind   string
	text   string // of the first occurrence
	count  int
	atMost int // includes the occurrences that may have been counted as Other
}

// Add counts n occurrences of an error.
func (c *Counter) Add(text string, n int) {
	if text == Other {
		c.other += n
		return
	}
	e := c.entryOf(text)
	e.count += n
	e.atMost += n
}

func (c *Counter) entryOf(text string) *entry {
	if i := slices.IndexFunc(c.entries, func(e entry) bool { return e.text == text }); i >= 0 {
		return &c.entries[i] // the usual case needs no parsing
	}
	kind := Kind(text)
	var rarest *entry
	for i := range c.entries {
		e := &c.entries[i]
		if e.kind == kind {
			return e
		}
		if rarest == nil || e.atMost < rarest.atMost {
			rarest = e
		}
	}
	if len(c.entries) < capacity {
		c.entries = append(c.entries, entry{kind: kind, text: text})
		return &c.entries[len(c.entries)-1]
	}
	c.other += rarest.count
	*rarest = entry{kind: kind, text: text, atMost: rarest.atMost}
	return rarest
}

// Counts returns the number of occurrences of each kind of error under the text of one, or nil if there was none.
func (c *Counter) Counts() map[string]int {
	if len(c.entries)+c.other == 0 {
		return nil
	}
	counts := make(map[string]int)
	for _, e := range c.entries {
		counts[e.text] = e.count
	}
	if c.other > 0 {
		counts[Other] = c.other
	}
	return counts
}

// Grouped adds up the counts of each kind of error, under its most frequent text.
func Grouped(counts map[string]int) map[string]int {
	grouped, examples := map[string]int{Other: counts[Other]}, map[string]string{}
	for _, text := range Ranked(counts) {
		kind := Kind(text)
		examples[kind] = cmp.Or(examples[kind], text)
		grouped[examples[kind]] += counts[text]
	}
	maps.DeleteFunc(grouped, func(_ string, n int) bool { return n == 0 })
	return grouped
}

// Ranked lists the errors other than [Other], the most frequent first.
func Ranked(counts map[string]int) []string {
	all := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b))
	})
	return slices.DeleteFunc(all, func(text string) bool { return text == Other })
}
