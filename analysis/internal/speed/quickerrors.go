package speed

import (
	"math"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
)

// A route is the requests of one kind to one node. Without a queue, they all take about equally long.
type route struct {
	node uint16
	kind bench.Kind
}

// fastestResponses returns the shortest time that a request took on each route. It includes the warm-up, in which
// a queue is still empty.
func (t *trial) fastestResponses() map[route]time.Duration {
	fastest := make(map[route]time.Duration)
	for s := range t.Each {
		if s.Done == bench.Never {
			continue
		}
		r, took := route{s.Node, s.Kind}, s.Done-s.Sent
		if least, ok := fastest[r]; !ok || took < least {
			fastest[r] = took
		}
	}
	return fastest
}

// isQuickError reports whether a failed request got its error without waiting in a queue. Its outcome does not tell,
// because most errors leave it unknown, as a timeout does.
func (t *trial) isQuickError(s *bench.Sample, fastest time.Duration) bool {
	if s.Done == bench.Never { // it was dropped because others were waiting, or it never got a response
		return false
	}
	took := s.Done - s.Due
	timedOut := t.Facts.Abandon > 0 && took >= t.Facts.Abandon
	attemptTimedOut := t.Facts.AttemptTimeout > 0 && s.Done-s.Sent >= t.Facts.AttemptTimeout
	if timedOut || attemptTimedOut || s.Reason() == bench.ReasonCanceled { // the system sent no error
		return false
	}
	if s.Kind == bench.Transact && s.Outcome == bench.Rejected { // a wait for a lock is contention
		return true
	}
	// A deadline may be shorter than the ordinary variation of the latency, which the timeline does not resolve.
	return took-fastest <= max(t.Facts.Deadline, record.TimelineBin)
}

// countQuickErrors sets QuickErrors in the bins, whose other counts must be final. It returns the total, or nil if no
// request failed.
func (t *trial) countQuickErrors(bins []Bin) *uint64 {
	var failed uint64
	for _, b := range bins {
		failed += uint64(b.failed())
	}
	if failed == 0 {
		return nil
	}
	type tally struct{ failed, quick float64 }
	var all tally
	kept := make([]tally, len(bins))
	fastest := t.fastestResponses()
	for s := range t.Requests.All {
		if s.Outcome == bench.OK {
			continue
		}
		inBin := &kept[s.Due/t.TimelineBin]
		inBin.failed++
		all.failed++
		if t.isQuickError(s, fastest[route{s.Node, s.Kind}]) {
			inBin.quick++
			all.quick++
		}
	}
	// A long trial counts all failures, but keeps only a sample of them.
	var total uint64
	for i, sample := range kept {
		if sample.failed == 0 {
			sample = all
		}
		bins[i].QuickErrors = uint32(math.Round(float64(bins[i].failed()) * sample.quick / max(1, sample.failed)))
		if time.Duration(i+1)*t.TimelineBin > t.LeadIn.End {
			total += uint64(bins[i].QuickErrors)
		}
	}
	return &total
}

func (b *Bin) failed() uint32 { return b.Due - b.Good - b.Late }
