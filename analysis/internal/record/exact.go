package record

import (
	"time"

	"nines/bench"
	"nines/results"
)

// ExactCounts counts the load of a long trial in one streaming pass.
type ExactCounts struct {
	Done      uint64        // successful Main completions in the measured period, after any [LeadIn]
	Good      uint64        // the part of Done that met the deadline
	Succeeded uint64        // successful completions of all classes
	Slowest   time.Duration // the highest response time of a successful operation
	Timeline  []TimelineTally
	Grid      []Tally // by bin of [Load.Grid]
	SLO       []Tally // by time bucket of length Facts.SLOBin; nil if that is 0

	facts       *results.Facts
	leadIn      LeadIn
	counts      Counts
	withLeadIn  Counts
	responses   Responses
	attempts    attemptCounts
	timelineBin time.Duration
	gridBin     time.Duration
}

// A Tally counts the requests that were due in one bin, and those of them that were good.
type Tally struct{ Due, Good uint32 }

// A TimelineTally counts the requests of one bin of the timeline.
type TimelineTally struct {
	Tally
	Late uint32 // the part of Due that succeeded after the deadline
	Done uint32 // successful completions in the bin
}

// Add counts one request.
func (t *Tally) Add(good bool) {
	t.Due++
	if good {
		t.Good++
	}
}

// maxSLOBins limits the time buckets for interval availability in a trial that is too long to hold in
// memory.
const maxSLOBins = 100_000_000

func newExactCounts(f *results.Facts, leadIn LeadIn, operations int64) ExactCounts {
	bin := timelineBinOf(f.Duration, operations)
	grid := newGrid(f.Duration, bin)
	c := ExactCounts{
		Timeline:    make([]TimelineTally, (f.Duration+bin-1)/bin),
		Grid:        make([]Tally, grid.Count()),
		facts:       f,
		leadIn:      leadIn,
		attempts:    newAttemptCounts(f.Duration, bin),
		timelineBin: bin,
		gridBin:     grid.Bin,
	}
	if f.SLOBin > 0 {
		c.SLO = make([]Tally, f.Duration/f.SLOBin+1)
	}
	return c
}

func (c *ExactCounts) add(s *bench.Sample) {
	c.attempts.add(s)
	end := c.facts.Duration
	good := s.Good(c.facts.Deadline)
	if s.Outcome == bench.OK && IsRequest(s) && s.Done >= 0 && s.Done < end {
		c.addCompletion(s, good)
	}
	if s.Class == bench.Main && s.Due >= 0 && s.Due < end && !wasAway(c.facts, s.Due) {
		c.addRequest(s, good)
	}
}

func (c *ExactCounts) addCompletion(s *bench.Sample, good bool) {
	c.Succeeded++
	if s.Class != bench.Main {
		return
	}
	c.Timeline[s.Done/c.timelineBin].Done++
	if s.Done < c.leadIn.End {
		return
	}
	c.Done++
	if good {
		c.Good++
	}
}

func (c *ExactCounts) addRequest(s *bench.Sample, good bool) {
	c.withLeadIn.count(s, good)
	c.Grid[s.Due/c.gridBin].Add(good)
	bin := &c.Timeline[s.Due/c.timelineBin]
	bin.Add(good)
	if s.Outcome == bench.OK && !good {
		bin.Late++
	}
	if c.leadIn.Has(s) {
		return
	}
	c.counts.count(s, good)
	c.responses.add(s)
	if c.SLO != nil {
		c.SLO[s.Due/c.facts.SLOBin].Add(good)
	}
	if s.Outcome == bench.OK {
		c.Slowest = max(c.Slowest, s.Response())
	}
}
