package results

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MaxSlices is the largest number of slices.
const MaxSlices = 10_000

// SliceFlag is the flag that selects a slice.
const SliceFlag = "--slice"

// A Slice is one of Count shares of the work. The zero value is the whole work. In JSON it is a string such as "2/6".
// The machines that divide a command have no contact. Each computes the same assignment, and does only its own slice.
type Slice struct {
	Index int // from 1
	Count int
}

// ParseSlice parses a slice such as 2/6.
func ParseSlice(text string) (Slice, error) {
	before, after, _ := strings.Cut(text, "/")
	index, badIndex := strconv.ParseUint(before, 10, 31)
	count, badCount := strconv.ParseUint(after, 10, 31)
	switch {
	case badIndex != nil || badCount != nil:
		return Slice{}, fmt.Errorf("%q: want I/N, such as 2/6 for the second of six slices", text)
	case count < 1 || count > MaxSlices:
		return Slice{}, fmt.Errorf("%q: want from 1 to %d slices", text, MaxSlices)
	case index < 1 || index > count:
		return Slice{}, fmt.Errorf("%q: the slices are numbered from 1/%d to %[2]d/%[2]d", text, count)
	}
	return Slice{Index: int(index), Count: int(count)}, nil
}

// IsZero reports whether s is the whole work, and not a slice of it.
func (s Slice) IsZero() bool { return s == Slice{} }

// String returns the form that [ParseSlice] reads.
func (s Slice) String() string { return fmt.Sprintf("%d/%d", s.Index, s.Count) }

// MarshalText implements [encoding.TextMarshaler].
func (s Slice) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (s *Slice) UnmarshalText(text []byte) (err error) {
	*s, err = ParseSlice(string(text))
	return err
}

// Has reports whether s does the work that [AssignSlices] gave to the slice with this index.
func (s Slice) Has(index int) bool { return s.IsZero() || s.Index == index }

// Suffix returns what the default name of a results directory ends with, such as -slice-2-of-6.
func (s Slice) Suffix() string {
	if s.IsZero() {
		return ""
	}
	return fmt.Sprintf("-slice-%d-of-%d", s.Index, s.Count)
}

// Command returns a copy of a command line that selects s instead of any other slice.
func (s Slice) Command(words []string) []string {
	words = slices.Clone(words)
	if at := slices.Index(words, SliceFlag); at >= 0 {
		words = slices.Delete(words, at, min(at+2, len(words)))
	}
	if s.IsZero() {
		return words
	}
	return append(words, SliceFlag, s.String())
}

// AssignSlices gives each group of work to one of count slices, and returns the index of each group's slice, from 1. The
// weights are the estimated durations of the groups. They must not depend on the machine, or the slices would disagree.
//
// The longest remaining group goes to the slice with the least work so far, and ties go to the lower index. So no
// slice exceeds the mean by more than one group.
func AssignSlices(weights []time.Duration, count int) []int {
	order := make([]int, len(weights))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(weights[b], weights[a]) })
	assigned := make([]int, len(weights))
	loads := make([]time.Duration, min(count, len(weights)))
	for _, group := range order {
		least := slices.Index(loads, slices.Min(loads))
		loads[least] += max(weights[group], 1) // groups without an estimate are spread too
		assigned[group] = least + 1
	}
	return assigned
}
