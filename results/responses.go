package results

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"nines/bench"
)

// Responses holds the response times of one or more trials, to three significant digits. Trials are
// combined by adding their histograms, because percentiles cannot be combined.
type Responses struct {
	hist *hdrhistogram.Histogram // successful operations, in ns
	due  uint64
}

// ReadResponses reads the latency log of the trial in dir. due is the number of scheduled operations;
// those missing from the log count as failed. The error wraps fs.ErrNotExist if there is no log.
func ReadResponses(dir string, due uint64) (*Responses, error) {
	path := filepath.Join(dir, LatencyFile)
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read latency log: %w", err)
	}
	defer f.Close()
	return DecodeResponses(path, f, due)
}

// DecodeResponses is like [ReadResponses], but takes the content of the log. path is used only in errors.
func DecodeResponses(path string, log io.Reader, due uint64) (*Responses, error) {
	kinds, err := ReadLatency(path, log)
	if err != nil {
		return nil, err
	}
	r := &Responses{hist: hdrhistogram.New(1, hdrMax, hdrDigits), due: due}
	for kind, h := range kinds {
		if lost := r.hist.Merge(h); lost > 0 {
			return nil, &FormatError{path, fmt.Sprintf("latency log: %d values of tag %s are out of range", lost, kind)}
		}
	}
	if n := uint64(r.hist.TotalCount()); n > due {
		return nil, &FormatError{path, fmt.Sprintf("latency log: it has %d operations, but the trial has %d", n, due)}
	}
	return r, nil
}

// MergeResponses combines the operations of several trials.
func MergeResponses(all []*Responses) (*Responses, error) {
	sum := &Responses{hist: hdrhistogram.New(1, hdrMax, hdrDigits)}
	for _, r := range all {
		if lost := sum.hist.Merge(r.hist); lost > 0 {
			return nil, fmt.Errorf("merge latency logs: %d values are out of range", lost)
		}
		sum.due += r.due
	}
	return sum, nil
}

// Due returns the number of scheduled operations, including failed ones.
func (r *Responses) Due() uint64 { return r.due }

// At returns the response time of the operation with the given rank, where 1 is the fastest. The value
// is the middle of its histogram bucket, accurate to 0.05%. It is [bench.Never] if that operation failed
// or took over an hour.
func (r *Responses) At(rank uint64) time.Duration {
	seen := uint64(0)
	for _, bar := range r.hist.Distribution() {
		if seen += uint64(bar.Count); seen >= rank {
			return time.Duration(bar.From + (bar.To-bar.From)/2)
		}
	}
	return bench.Never
}
