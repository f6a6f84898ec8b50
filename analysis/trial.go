package analysis

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"nines/analysis/internal/allparts"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// Trial analyzes the trial in dir, and writes summary.json and latency.hlog there. It is idempotent: the
// same input files give the same bytes. For the last part of a trial, it also reads the earlier parts beside dir.
func Trial(dir string, opts Options) (Summary, error) {
	in, err := record.ReadPacked(dir, Thinning{}, nil, record.PackAbove)
	if err != nil {
		return Summary{}, err
	}
	written := make(chan error, 1)
	writeLatency := func() {
		written <- results.WriteLatency(filepath.Join(dir, results.LatencyFile), in.Facts.Started, byKind(in))
	}
	if record.IsPacked(&in) { // each needs much memory
		writeLatency()
	} else {
		go writeLatency()
	}
	s := Analyze(in, opts)
	s.By = opts.By
	if err := <-written; err != nil {
		return Summary{}, err
	}
	if s.AllParts, err = allparts.EndingIn(dir, &s.Facts); err != nil {
		return Summary{}, err
	}
	// The summary is written last, so that [Known] finds it only if all files are complete.
	return s, results.WriteJSON(filepath.Join(dir, results.TrialSummaryFile), &s)
}

// Known returns the summary that [Trial] wrote, if it is up to date: the binary that the argument by
// identifies wrote it after the trial's records last changed.
func Known(dir, by string) (s Summary, ok bool) {
	if by == "" || !upToDate(dir) || !writtenBy(dir, by) || results.ReadTrialSummary(dir, &s) != nil || s.By != by {
		return Summary{}, false
	}
	return s, true
}

// writtenBy reports whether the named binary may have written the summary. It reads only the start of
// the file, because parsing all of it is slow.
func writtenBy(dir, by string) bool {
	f, err := os.Open(filepath.Join(dir, results.TrialSummaryFile))
	if err != nil {
		return false
	}
	defer f.Close()
	name, err := json.Marshal(by)
	if err != nil {
		return false
	}
	head := make([]byte, 256+len(name))
	n, _ := io.ReadFull(f, head) // a short read is fine
	return bytes.Contains(head[:n], name)
}

// upToDate reports whether the derived files exist and the summary is no older than the records.
func upToDate(dir string) bool {
	made, err := os.Stat(filepath.Join(dir, results.TrialSummaryFile))
	if err != nil {
		return false
	}
	if _, err := os.Stat(filepath.Join(dir, results.LatencyFile)); err != nil {
		return false
	}
	for _, name := range []string{results.FactsFile, results.SamplesFile, results.TxnsFile, results.FaultsFile, results.EventsFile, results.PositionsFile} {
		f, err := os.Stat(filepath.Join(dir, name))
		if err == nil && f.ModTime().After(made.ModTime()) || err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false
		}
	}
	return true
}

// byKind returns the workload's operations by kind, for the histograms.
func byKind(in Input) []results.Tagged {
	var out []results.Tagged
	load := record.Select(&in, func(s *bench.Sample) bool { return s.Class == bench.Main }).DueIn(0, in.Facts.Duration)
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

// Load reads the files of a trial.
func Load(dir string) (Input, error) {
	return record.Read(dir)
}

// LoadThinned is like [Load], but keeps only a sample of a long trial. It always loads a transactional
// trial fully, because its transactions are in another file, and an imported history other than a
// request log, which has already fit in memory. adjust, if not nil, modifies the facts before anything is counted.
func LoadThinned(dir string, opts Thinning, adjust func(*results.Facts)) (Input, error) {
	return record.ReadThinned(dir, opts, adjust)
}

// LoadLog loads a request log with n requests. It calls each with a callback, to which each must pass
// all requests in batches. Like [LoadThinned], it keeps only a sample of a long log.
func LoadLog(facts results.Facts, faults []bench.Interval, n int64, each func(func([]bench.Sample) error) error) (in Input, err error) {
	return record.ReadLog(facts, faults, n, each)
}
