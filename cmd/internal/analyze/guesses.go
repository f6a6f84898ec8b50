package analyze

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/thresholdreport"
)

// maxReanalyzed limits the requests in all alternatives of a log together, to about a minute of work.
const maxReanalyzed = 100_000_000

// alternatives returns the log under other guesses of which requests write, or nil if that takes too long.
//
// The requests of one name hide the outages and dilute the latency of the others of their kind. So the extremes are
// among these: all guessed names have the same kind, or all but one do.
func (s *source) alternatives(ctx context.Context, opts analysis.Options) (all []thresholdreport.Alternative) {
	e := s.Facts.Elsewhere
	if e == nil || e.Guessed == nil || s.Thinned != nil {
		return nil
	}
	names := e.Guessed
	failures := sync.OnceValues(func() (failureTimes, error) { return s.failuresOf(uint64(slices.Index(names, "") + 1)) })
	for _, kind := range []bench.Kind{bench.Read, bench.Write} {
		add := func(assumption string, hasKind func(*bench.Sample, failureTimes) bool) {
			analyze := func() (analysis.Summary, error) {
				times, err := failures()
				if err != nil {
					return analysis.Summary{}, err
				}
				in, err := s.withKinds(ctx, kind, func(r *bench.Sample) bool { return hasKind(r, times) })
				if err != nil {
					return analysis.Summary{}, err
				}
				return analysis.Analyze(in, opts), nil
			}
			all = append(all, thresholdreport.Alternative{Assumption: fmt.Sprintf("%s are %ss", assumption, kind), Analyze: sync.OnceValues(analyze)})
		}
		add("those requests", func(*bench.Sample, failureTimes) bool { return true })
		for i, name := range names {
			guess := uint64(i + 1)
			switch {
			case name == "": // these can be of both kinds, and the successes among failures can all be of the other one
				add("only the failing ones", func(r *bench.Sample, times failureTimes) bool {
					return r.Guess() == guess && (r.Outcome != bench.OK || !times.surround(r.Due))
				})
			case len(names) > 1:
				add("only those named "+strconv.Quote(name), func(r *bench.Sample, _ failureTimes) bool { return r.Guess() == guess })
			}
		}
	}
	if int64(len(all))*s.operations() > maxReanalyzed {
		return nil
	}
	return all
}

// withKinds loads the log. The guessed requests that are chosen get the given kind, and the rest the opposite one.
func (s *source) withKinds(ctx context.Context, kind bench.Kind, chosen func(*bench.Sample) bool) (analysis.Input, error) {
	opposite := bench.Read
	if kind == bench.Read {
		opposite = bench.Write
	}
	return analysis.LoadLog(s.Facts, s.Faults, s.operations(), func(do func([]bench.Sample) error) error {
		return s.each(func(batch []bench.Sample) error {
			if err := ctx.Err(); err != nil {
				return err
			}
			batch = slices.Clone(batch)
			for i := range batch {
				switch r := &batch[i]; {
				case r.Guess() == 0:
				case chosen(r):
					r.Kind = kind
				default:
					r.Kind = opposite
				}
			}
			return do(batch)
		})
	})
}

// failureTimes are the sorted times at which failed requests were due.
type failureTimes []time.Duration

// failuresOf returns the failures of the guessed name at a position from 1, or nil for 0.
func (s *source) failuresOf(guess uint64) (times failureTimes, err error) {
	if guess == 0 {
		return nil, nil
	}
	err = s.each(func(batch []bench.Sample) error {
		for i := range batch {
			if r := &batch[i]; r.Guess() == guess && r.Outcome != bench.OK {
				times = append(times, r.Due)
			}
		}
		return nil
	})
	slices.Sort(times)
	return times, err
}

// surround reports whether a time is between two failures that are close enough to be part of one outage.
func (f failureTimes) surround(at time.Duration) bool {
	next, _ := slices.BinarySearch(f, at)
	return next > 0 && next < len(f) && f[next]-f[next-1] <= time.Second
}
