package cmd

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/report"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// TestSummaryShowsRecordedFacts checks the notes on facts whose recording only tests in real time can show.
func TestSummaryShowsRecordedFacts(t *testing.T) {
	t.Parallel()
	const period, length = 10 * time.Millisecond, 10 * time.Second
	var probes []bench.Sample
	for at := time.Duration(0); at < length; at += period {
		probes = append(probes, bench.Sample{Class: bench.Main, Kind: bench.Read, Outcome: bench.OK, Due: at, Sent: at, Done: at + time.Millisecond})
	}
	summary := func(change func(*results.Facts)) string {
		facts := results.Facts{
			Trial: "service", System: "service", Repeat: 1, Host: results.Endpoints, Nodes: []string{"n1"},
			Duration: length, Probe: period, Probing: true, Kind: results.WatchKind, MinOutage: 100 * time.Millisecond, Deadline: time.Second, Abandon: time.Second,
			Arrivals: "constant", Rate: 100, Workload: "probes", Offered: uint64(len(probes)), SLOTarget: 0.95, SLOBin: 100 * time.Millisecond,
			Guarantees: results.Guarantees{Reads: "none", Durability: "none"},
		}
		change(&facts)
		s := analysis.Analyze(analysis.Input{Facts: facts, Samples: probes}, analysis.Options{})
		var out strings.Builder
		if err := report.Ending(&out, []analysis.Summary{s}, report.View{}); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	messages, plain := golden.Open(t), summary(func(*results.Facts) {})
	for name, change := range map[string]func(*results.Facts){
		"away": func(f *results.Facts) { f.Away = []results.Away{{From: time.Second, To: 4 * time.Second}} },
		"degraded": func(f *results.Facts) {
			f.Incidents = []results.Incident{{Kind: results.Degraded, To: 2 * time.Second, Probes: 200, Failed: 50, Error: "status 502"}}
		},
		"established connections": func(f *results.Facts) {
			f.Incidents = []results.Incident{{Kind: results.EstablishedDown, Node: "n1", To: 2 * time.Second, Ongoing: true}}
		},
		"errors":        func(f *results.Facts) { f.Errors = map[string]int{"status 503": 7} },
		"serving nodes": func(f *results.Facts) { f.Serving = []string{"n1"} },
		"stopped early": func(f *results.Facts) { f.Interrupted = &results.Interrupted{Planned: time.Minute, Why: "REASON"} },
	} {
		var added strings.Builder
		for line := range strings.Lines(summary(change)) {
			if !strings.Contains(plain, line) {
				added.WriteString(line)
			}
		}
		if added.Len() == 0 {
			t.Errorf("%s: the summary does not change", name)
		}
		messages.Check(t, name, added.String())
	}
}
