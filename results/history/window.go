package history

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/quantity"
	"nines/internal/table"
	"nines/results/history/internal/requestlog"
)

// maxInitialIdle is how long after the file's time zero the first operation may be scheduled before
// times are shifted.
const maxInitialIdle = time.Second

// setWindow places the measured period in a file whose operations were scheduled from first to last. The file
// starts at its time zero or, if the first operation comes long after that (as with Unix timestamps), at the
// start of that operation's time bucket.
func (b *builder) setWindow(first, last time.Duration) error {
	var start time.Duration
	if first >= maxInitialIdle {
		start = first.Truncate(DefaultBin)
	}
	o := &b.opts
	switch {
	case o.From == "" && o.To == "":
		b.shiftTo(start)
		return nil
	case b.untimed:
		return &Problem{File: b.path, Text: "the operations have no timestamps: remove --from and --to"}
	case o.Period != 0:
		return errors.New("--period cannot be combined with --from or --to: give the end of the measured period with --to")
	}
	from, err := offsetOf(o.From, start)
	if err != nil {
		return fmt.Errorf("--from: %w", err)
	}
	to, err := offsetOf(o.To, start)
	switch {
	case err != nil:
		return fmt.Errorf("--to: %w", err)
	case from > last-start:
		return fmt.Errorf("--from: %s is after the last request, which comes %v after the start of the file", o.From, (last - start).Round(time.Millisecond))
	case from < -maxPeriod:
		return fmt.Errorf("--from: %s is over %.0f days before the first request, which comes at %s", o.From, maxPeriod.Hours()/24, date(first))
	case o.To != "" && to < 0:
		return fmt.Errorf("--to: %s is before the first request, which comes at %s", o.To, date(first))
	case o.To != "" && to <= from:
		return fmt.Errorf("--to: %s is not after the start of the measured period: both --from and --to count from the start of the file", o.To)
	case from < 0:
		b.note("the measured period begins %v before the start of the file", -from)
	case o.To != "":
		b.note("the measured period is from %v to %v after the start of the file", from, to)
	default:
		b.note("the measured period leaves out the first %v of the file", from)
	}
	if o.To != "" {
		o.Period = to - from
	}
	b.shiftTo(start + from)
	return nil
}

// date formats a Unix time as --from takes it.
func date(at time.Duration) string { return time.Unix(0, int64(at)).UTC().Format(time.RFC3339Nano) }

// responseOf returns when an operation completed, or when it was due if that is not known.
func responseOf(s *bench.Sample) time.Duration {
	if s.Done == bench.Never || s.Done-s.Due > maxPeriod {
		return s.Due
	}
	return s.Done
}

// faultsInWindow returns the faults without those that --from and --to leave out.
func (b *builder) faultsInWindow() []bench.Interval {
	return slices.DeleteFunc(b.faults, func(f bench.Interval) bool {
		before := b.opts.From != "" && f.End <= 0
		after := b.opts.To != "" && f.Start >= b.opts.Period
		return before || after
	})
}

// offsetOf parses a duration or a timestamp, and returns the time since the start of the file. It returns 0 for
// an empty text.
func offsetOf(text string, start time.Duration) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	if at, ok := table.ParseTimestamp([]byte(text)); ok {
		if start < requestlog.FirstUnixTime {
			return 0, errors.New("the file has no dates: want a time since its start, such as 30s")
		}
		return at.Sub(time.Unix(0, int64(start))), nil
	}
	offset, err := quantity.Duration(text)
	if err != nil || offset < 0 {
		return 0, fmt.Errorf("%q is not a valid time: want a time since the start of the file, such as 30s, or a timestamp such as 2026-01-01T12:00:00Z", text)
	}
	return offset, nil
}

// endFlag returns the flag that sets the end of the measured period.
func (b *builder) endFlag() string {
	if b.opts.From != "" || b.opts.To != "" {
		return "--to"
	}
	return "--period"
}

// shiftTo makes all times relative to the base instant.
func (b *builder) shiftTo(base time.Duration) {
	if base == 0 {
		return
	}
	b.clock.Base = base
	b.note("times are relative to %s in the file", (&bench.Names{Clock: b.clock}).At(0))
	for i := range b.samples {
		s := &b.samples[i]
		for _, at := range []*time.Duration{&s.Due, &s.Sent, &s.Done} {
			if *at != bench.Never {
				*at -= base
			}
		}
	}
	for i := range b.faults {
		shiftFault(&b.faults[i], base)
	}
}

// A warmup holds when each series of a log last succeeded before the measured period. The requests since then are
// kept, because they show an outage that is in progress at its start. Earlier ones would affect the resolution.
type warmup map[series]time.Duration

// A series is the requests of a log that can have outages of their own.
type series struct {
	label, guess uint64
	kind         bench.Kind
}

func seriesOf(s *bench.Sample) series { return series{s.Key, s.Expect, s.Kind} }

func warmupOf(log *Stream) (warmup, error) {
	w := warmup{}
	return w, log.Each(func(batch []bench.Sample) error {
		for i := range batch {
			if s := &batch[i]; s.Outcome == bench.OK && s.Done < 0 && !w.excludes(*s) {
				w[seriesOf(s)] = s.Done
			}
		}
		return nil
	})
}

func (w warmup) excludes(s bench.Sample) bool {
	lastSuccess, ok := w[seriesOf(&s)]
	return ok && s.Done < lastSuccess
}
