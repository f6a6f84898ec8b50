package explore

import (
	"math/rand/v2"
	"slices"

	"nines/results"
)

// locate returns which of count slices, from 1, runs trial n, and how many of its trials precede that one.
//
// Of each block of count consecutive trials, every slice gets one. Its place in the block varies, because every second or
// fourth trial has a check of progress, which would otherwise fall to the same slices.
func locate(n uint64, count int) (index int, earlier uint64) {
	size := uint64(count)
	block, place := (n-1)/size, (n-1)%size
	if block > 0 { // a search with few trials leaves the last slices empty
		place += rand.NewPCG(block, size).Uint64() % size
	}
	return int(place%size) + 1, block
}

// TrialsOf returns how many of the first trials of a search a slice runs.
func TrialsOf(slice results.Slice, first uint64) uint64 {
	size := uint64(slice.Count)
	own := first / size
	for rest := range first % size {
		if index, _ := locate(first-rest, slice.Count); index == slice.Index {
			own++
		}
	}
	return own
}

// isOwn reports whether trial n is for this search to run, and not for another slice or for one that it was merged from.
func (s *Search) isOwn(n uint64) bool {
	if !s.Slice.IsZero() {
		index, _ := locate(n, s.Slice.Count)
		return index == s.Slice.Index
	}
	if started := s.State.StartedBySlice; len(started) > 0 {
		index, earlier := locate(n, len(started))
		return earlier >= started[index-1]
	}
	return true
}

// numbersHaveGaps reports whether the number of a trial can differ from the count of those that were started.
func (s *Search) numbersHaveGaps() bool { return !s.Slice.IsZero() || len(s.State.StartedBySlice) > 0 }

// nextTrial returns the number of the trial to start next.
func (s *Search) nextTrial() uint64 {
	if !s.numbersHaveGaps() {
		return s.State.Started + 1
	}
	n := s.State.Latest + 1
	for !s.isOwn(n) {
		n++
	}
	return n
}

// startTrial counts the next trial as started and pending, and returns its number.
func (s *Search) startTrial() uint64 {
	n := s.nextTrial()
	s.State.Started++
	s.State.Pending = append(s.State.Pending, n)
	if s.numbersHaveGaps() {
		s.State.Latest = n
	}
	return n
}

// noteForMerge records what [Space.Merge] needs to apply the rules of one search to the findings of several slices. found is
// the trial's new finding, or nil.
func (s *Search) noteForMerge(o *Outcome, found *Finding) {
	if s.Slice.IsZero() {
		return
	}
	kinds := make(map[string]int)
	for _, y := range o.Symptoms {
		kinds[y.Kind] = 1
		if found != nil && y.Kind != found.Kind {
			found.Beside = append(found.Beside, Symptom{Class: y.Class, Kind: y.Kind, Title: y.Title})
		}
	}
	addCounts(&s.State.Symptoms, kinds)
	for _, f := range s.State.Findings {
		if kinds[f.Kind] > 0 { // a symptom that this trial lacks does not explain the finding
			f.Beside = slices.DeleteFunc(f.Beside, func(y Symptom) bool { return kinds[y.Kind] == 0 })
		}
	}
}
