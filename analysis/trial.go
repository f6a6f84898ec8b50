package analysis

import (
	"bytes"
	"io/fs"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// Trial verifies and analyzes the trial in dir, and writes summary.json and latency.hlog there. It is idempotent: the
// same input files give the same bytes. For the last part of a trial, it also reads the earlier parts beside dir.
// With an [UnsavedError], the summary is complete.
func Trial(dir string, opts Options) (Summary, error) {
	records, err := results.Verify(dir)
	if err != nil {
		return Summary{}, err
	}
	in, err := record.ReadPacked(dir, Thinning{}, nil, record.PackAbove)
	if err != nil {
		return Summary{}, err
	}
	var latency bytes.Buffer
	encoded := make(chan error, 1)
	encodeLatency := func() { encoded <- results.WriteLatency(&latency, in.Facts.Started, byKind(in)) }
	if record.IsPacked(&in) { // each needs much memory
		encodeLatency()
	} else {
		go encodeLatency()
	}
	s := Analyze(in, opts)
	s.By = opts.By
	if err := <-encoded; err != nil {
		return Summary{}, err
	}
	if s.AllParts, err = requestsOfParts(dir, &s.Facts); err != nil {
		return Summary{}, err
	}
	if opts.ReadOnly {
		return s, &UnsavedError{fs.ErrPermission, latency.Bytes()}
	}
	if err := save(dir, &s, latency.Bytes(), records); err != nil {
		return s, &UnsavedError{err, latency.Bytes()}
	}
	return s, nil
}

// byKind returns the workload's operations by kind, for the histograms.
func byKind(in Input) []results.Tagged {
	var out []results.Tagged
	load := record.CountedRequests(&in)
	for kind := bench.Read; kind <= bench.Transact; kind++ {
		ops := load.Where(func(s *bench.Sample) bool { return s.Kind == kind })
		tagged := results.Tagged{Tag: kind.String(), OK: make([]results.Timed, 0, ops.Len())}
		for s := range ops.All {
			if s.Outcome == bench.OK {
				tagged.OK = append(tagged.OK, results.Timed{Due: s.Due, Response: s.Response()})
			} else {
				tagged.Fail++
			}
		}
		if len(tagged.OK)+tagged.Fail > 0 {
			out = append(out, tagged)
		}
	}
	return out
}

// Load verifies and reads the files of a trial.
func Load(dir string) (Input, error) {
	if _, err := results.Verify(dir); err != nil {
		return Input{}, err
	}
	return record.Read(dir)
}

// LoadThinned is like [Load], but keeps only a sample of a long trial. It always loads a transactional
// trial fully, because its transactions are in another file, and an imported history other than a
// request log, which has already fit in memory. adjust, if not nil, modifies the facts before anything is counted.
func LoadThinned(dir string, opts Thinning, adjust func(*results.Facts)) (Input, error) {
	if _, err := results.Verify(dir); err != nil {
		return Input{}, err
	}
	return record.ReadThinned(dir, opts, adjust)
}

// LoadLog loads a request log with n requests. It calls each with a callback, to which each must pass
// all requests in batches. Like [LoadThinned], it keeps only a sample of a long log.
func LoadLog(facts results.Facts, faults []bench.Interval, n int64, each func(func([]bench.Sample) error) error) (in Input, err error) {
	return record.ReadLog(facts, faults, n, each)
}
