package cmd

import (
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/cmd/internal/exit"
	"nines/results"
)

func TestExportOfAWatchSaysHowEachRequestCounts(t *testing.T) {
	const period = 10 * time.Millisecond
	facts := results.Facts{
		Schema: results.Schema, Trial: "watch", System: "service", Host: results.Endpoints, Nodes: []string{"n1"},
		Duration: 100 * period, Deadline: time.Second, Abandon: time.Second, Probe: period, Probing: true, Kind: results.WatchKind, MinOutage: 10 * period,
		Away: []results.Away{{From: 70 * period, To: 71 * period}},
	}
	samples := make([]bench.Sample, 100)
	for i := range samples {
		due := time.Duration(i) * period
		samples[i] = bench.Sample{Due: due, Sent: due, Done: due + period/10, Session: 1, Kind: bench.Read, Class: bench.Main, Outcome: bench.OK, Result: 4}
	}
	samples[50].Outcome, samples[50].Done = bench.Unknown, 60*period
	samples[50].SetReason(bench.ReasonCanceled)
	entry := results.Entry{Trial: facts.Trial, System: facts.System, State: results.Planned}
	run, err := results.Create(t.TempDir(), results.Manifest{Name: "watch", Trials: []results.Entry{entry}})
	if err != nil {
		t.Fatal(err)
	}
	dir, err := setup.WriteTrial(run, entry, nil, func(files *results.Trial) (trial.Result, error) {
		return trial.Result{Facts: facts}, files.Samples.Record(samples)
	})
	if err != nil {
		t.Fatal(err)
	}
	out, notes := exitsWith(t, exit.OK, "export", dir)
	endings := map[int]string{-1: ",phase,reason,unfinished,doubtful", 0: ",before,,,", 50: ",canceled,omitted,true", 70: ",before,,omitted,"}
	rows := strings.Split(out, "\n")
	for sample, want := range endings {
		if got := rows[sample+1]; !strings.HasSuffix(got, want) {
			t.Errorf("the row %q does not end with %q", got, want)
		}
	}
	if !strings.Contains(notes, "for its downtime") {
		t.Errorf("the notes do not say where the downtime is: %s", notes)
	}
}
