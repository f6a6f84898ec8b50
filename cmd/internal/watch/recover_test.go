package watch

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

// A service hangs from 5 s on, and the checkpoint is from 8 s. The log lacks the probes in flight and the last
// successes, apart from one that arrived after the checkpoint.
func TestRecoverOpenOutage(t *testing.T) {
	const period, hang, end = 10 * time.Millisecond, 5 * time.Second, 8 * time.Second
	run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{Name: "watch"})
	if err != nil {
		t.Fatal(err)
	}
	c := checkpoint{Schema: results.Schema, Facts: results.Facts{
		Trial: "url", System: "url", Host: results.Endpoints, Nodes: []string{"n1"}, Duration: end,
		Probe: period, Probing: true, Kind: results.WatchKind, MinOutage: defaultMinOutage, Deadline: defaultTimeout, Abandon: defaultTimeout,
	}}
	var all []bench.Sample
	for at := time.Duration(0); at < end; at += period {
		s := bench.Sample{Due: at, Sent: at, Done: at, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK}
		if at >= hang {
			s.Done = end + 1
			s.Outcome = bench.Unknown
		}
		all = append(all, s)
	}
	c.Unrecorded = all[495:]
	log, err := createSampleLog(run.Path(sampleLogFile))
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(log.Record(all[:496]), log.sync(), log.file.Close(), results.WriteJSON(run.Path(checkpointFile), &c))
	if err := errors.Join(err, Recover(t.Context(), run.Dir(), os.Stderr)); err != nil {
		t.Fatal(err)
	}
	var s analysis.Summary
	if err := results.ReadTrialSummary(filepath.Join(run.Path(results.TrialsDir), "url"), &s); err != nil {
		t.Fatal(err)
	}
	if got := s.Gaps.List; len(got) != 1 || !got[0].Censored || got[0].Length != 3000 || s.Counts.Due != 800 {
		t.Errorf("outages %+v in %d probes, want an open one of 3 s in 800", got, s.Counts.Due)
	}
}
