package history

import (
	"bufio"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/results/history/internal/requestlog"
)

// A Stream is a history whose operations are read in batches, because a request log can have more than
// fit in memory. For a request log, Samples is nil. The caller must close a Stream.
type Stream struct {
	History
	log      *requestlog.Log // nil if the operations are in Samples
	base     time.Duration   // the log's timestamp at time 0
	requests int64
	warmup   warmup // nil if the measured period starts where the log does
}

// Len returns the number of operations.
func (s *Stream) Len() int64 { return s.requests + int64(len(s.Samples)) }

// Each calls do with all operations, in batches that do must not retain. It can be called repeatedly.
func (s *Stream) Each(do func([]bench.Sample) error) error {
	if s.log == nil {
		return do(s.Samples)
	}
	if s.warmup == nil {
		return s.log.Each(s.base, do)
	}
	return s.log.Each(s.base, func(batch []bench.Sample) error { return do(slices.DeleteFunc(batch, s.warmup.excludes)) })
}

// Close removes the temporary file that holds a request log.
func (s *Stream) Close() error {
	if s.log == nil {
		return nil
	}
	return s.log.Close()
}

// load reads all operations into memory, and closes the stream.
func (s *Stream) load() (*History, error) {
	if s.log == nil {
		return &s.History, nil
	}
	err := s.Each(func(batch []bench.Sample) error {
		s.Samples = append(slices.Grow(s.Samples, int(s.requests)-len(s.Samples)), batch...)
		return nil
	})
	return &s.History, errors.Join(err, s.Close())
}

// logFormat returns the format of a request log, or nil if the file is not a request log.
func (b *builder) logFormat(path string, head []byte) (*requestlog.Format, error) {
	if b.opts.Columns == "" {
		format, err := requestlog.Detect(head)
		return format, fileError(path, err)
	}
	format, err := requestlog.Mapped(b.opts.Columns, head)
	if err != nil {
		return nil, fmt.Errorf("--columns: %w", err)
	}
	return format, nil
}

// readLog reads a request log.
func (b *builder) readLog(in *bufio.Reader, format *requestlog.Format) (*Stream, error) {
	if o := &b.opts; o.Check != "" && o.Check != Nothing || o.Initial != "" || o.Lease != 0 {
		return nil, &Problem{File: b.path, Text: "this is a request log, which has no keys or values, so its consistency cannot be checked: remove --check, --initial and --lease"}
	}
	if why := b.watchesProblem(); why != "" {
		return nil, &Problem{File: b.path, Text: why}
	}
	selection := requestlog.Selection{Labels: b.opts.Labels, ExcludeLabels: b.opts.ExcludeLabels, Run: b.opts.Run, Reads: b.opts.Reads, Writes: b.opts.Writes}
	if b.opts.Period == 0 && b.opts.To == "" {
		selection.MaxPeriod = maxPeriod
	}
	log, err := b.readLogFiles(requestlog.File{Path: b.path, Format: format, In: in}, selection)
	if err != nil {
		return nil, err
	}
	b.format, b.opts.Check, b.notes = format.Name, Nothing, log.Notes
	s, err := b.buildLog(log)
	if err != nil {
		return nil, errors.Join(err, log.Close())
	}
	return s, nil
}

func (b *builder) buildLog(log *requestlog.Log) (*Stream, error) {
	log.DefaultDeadline = b.opts.Deadline == 0
	log.DefaultPeriod = b.opts.Period == 0 && b.opts.To == ""
	if log.DefaultDeadline {
		b.note("no latency SLO was named: goodput, availability and SLO outages use the default of %v, which --deadline replaces", DefaultDeadline)
	}
	if log.EndUnknown() {
		b.note("the log does not show when the test ended, so it may lack an outage at the end: pass the length of the test with %s", b.endFlag())
	}
	s := &Stream{log: log}
	first, last, responded := bench.Never, -bench.Never, -bench.Never
	err := s.Each(func(batch []bench.Sample) error {
		for i := range batch {
			first, last = min(first, batch[i].Due), max(last, batch[i].Due)
			responded = max(responded, responseOf(&batch[i]))
		}
		s.requests += int64(len(batch))
		return nil
	})
	if err != nil {
		return nil, err
	}
	if s.requests == 0 {
		return nil, &Problem{File: b.path, Text: "the log has no requests with the selected labels, other than rows that are part of another request or that send nothing"}
	}
	if first >= requestlog.FirstUnixTime {
		b.clock.Unit = bench.Dates
	}
	b.faults, b.nodes.list, b.noNodes = slices.Clone(b.opts.Faults), []string{"all"}, true
	if first -= log.Lead; log.OwnZero {
		if first >= maxInitialIdle && b.opts.From == "" {
			b.note("the test is taken to start at the log's time zero, %v before its first row: to leave out that time, pass --from %[1]v", first.Truncate(time.Millisecond))
		}
		first = 0
	}
	if err := b.setWindow(first, max(last, log.Until)); err != nil {
		return nil, err
	}
	s.base, s.Facts = b.clock.Base, b.baseFacts()
	f := &s.Facts
	f.Elsewhere.Log = &log.RequestLog
	f.Elsewhere.Labels = log.Labels
	f.Elsewhere.Guessed = log.Guessed
	if b.clock.Unit == bench.Dates {
		f.Started = time.Unix(0, int64(s.base)).UTC()
	}
	end, ending := responded, "response"
	if log.Until > end {
		end, ending = log.Until, "activity of the load testing tool"
	}
	if err := b.setPeriod(f, end-s.base, ending); err != nil {
		return nil, err
	}
	if b.opts.From != "" {
		if s.warmup, err = warmupOf(s); err != nil {
			return nil, err
		}
	}
	s.requests = 0
	err = s.Each(func(batch []bench.Sample) error {
		s.requests += int64(len(batch))
		f.Offered += countOffered(batch, f.Duration)
		return nil
	})
	if err != nil {
		return nil, err
	}
	err = b.finish(f)
	s.Faults = b.faultsInWindow()
	return s, err
}
