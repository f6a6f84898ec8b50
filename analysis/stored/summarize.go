package stored

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/internal/buildid"
	"nines/results"
)

// LongTrialGCPercent is the GOGC for analysing a trial that is too long to hold in memory. With the
// default, garbage would be half of the heap, and an hour at 20,000 op/s must fit into 2 GB.
const LongTrialGCPercent = 25

// Summarize is [analysis.Trial], trading time for memory if the trial is long.
func Summarize(dir string) (analysis.Summary, error) { return summarize(dir, false) }

func summarize(dir string, readOnly bool) (analysis.Summary, error) {
	if isLong(dir) {
		defer debug.SetGCPercent(debug.SetGCPercent(LongTrialGCPercent))
	}
	return analysis.Trial(dir, analysis.Options{By: binaryID(), ReadOnly: readOnly})
}

// isLong reports whether a trial needs so much memory that it should be analysed alone.
func isLong(dir string) bool {
	n, err := results.CountSamples(filepath.Join(dir, results.SamplesFile))
	return err == nil && n > record.DefaultWhole // an unreadable file counts as small, and fails later in the analysis
}

// binaryID identifies this build of nines by the size and the ID of its file, which a copy on another machine has
// too. It is "" if they are unknown.
func binaryID() string {
	exe, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Stat(exe)
	id := buildid.Self()
	if err != nil || id == buildid.Unknown {
		return ""
	}
	return fmt.Sprintf("%d bytes with ID %s", f.Size(), id)
}

// summarizeAll analyses the trials, reusing summaries that this build wrote. It uses one worker for
// every two CPUs, because each analysis is itself concurrent and holds its trial in memory. Long trials,
// which take gigabytes, are analysed one at a time.
func summarizeAll(ctx context.Context, dirs []string, readOnly bool) ([]analysis.Summary, []error) {
	all, errs := make([]analysis.Summary, len(dirs)), make([]error, len(dirs))
	var (
		working sync.WaitGroup
		next    atomic.Int64
		alone   sync.Mutex
	)
	by := binaryID()
	one := func(i int64) {
		known, ok := analysis.Known(dirs[i], by)
		if ok {
			all[i] = known
			return
		}
		if isLong(dirs[i]) {
			alone.Lock()
			defer alone.Unlock()
		}
		if ctx.Err() == nil {
			all[i], errs[i] = summarize(dirs[i], readOnly)
		}
	}
	for range min(max(2, runtime.GOMAXPROCS(0)/2), len(dirs)) {
		working.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(dirs)) && ctx.Err() == nil; i = next.Add(1) - 1 {
				one(i)
			}
		})
	}
	working.Wait()
	return all, errs
}

// GCPercent is the GOGC of trial processes in real time, so that garbage collection takes less CPU time from the
// systems under test.
const GCPercent = 400
