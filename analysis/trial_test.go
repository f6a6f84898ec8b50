package analysis

import (
	"encoding/json"
	"errors"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

// TestTrialFromFiles goes from recorded samples to the summary and back, twice.
func TestTrialFromFiles(t *testing.T) {
	dir := recordtest.Store(t, recordtest.StallTrial())
	s, err := Trial(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if !s.Valid || s.Verdict != VerdictOK {
		t.Errorf("valid %v, verdict %s: gates %+v, checks %+v", s.Valid, s.Verdict, s.Gates, s.Checks)
	}
	if s.Counts.Due != 10_000 || s.Counts.Good != 10_000 || s.Counts.OK != 10_000 {
		t.Errorf("counts %+v", s.Counts)
	}
	if s.Gaps.Count != 1 || s.Gaps.Max < 70 || s.Gaps.Max > 90 {
		t.Errorf("gaps %+v, want one of 80 ms ± 10 ms although the deadline is 100 ms", s.Gaps)
	}
	if s.SLO.Total != s.Gaps.Total {
		t.Errorf("SLO outages %+v, want the gap, although every probe was good", s.SLO)
	}
	var files [2][]byte
	for i := range files {
		if _, err := Trial(dir, Options{}); err != nil {
			t.Fatal(err)
		}
		if files[i], err = os.ReadFile(filepath.Join(dir, results.TrialSummaryFile)); err != nil {
			t.Fatal(err)
		}
	}
	if string(files[0]) != string(files[1]) {
		t.Error("two analyses of the same files differ")
	}
}

// A stored summary is reused only by the binary that wrote it, and only while the records are unchanged.
func TestKnown(t *testing.T) {
	dir := recordtest.Store(t, recordtest.StallTrial())
	want, err := Trial(dir, Options{By: "this program"})
	if err != nil {
		t.Fatal(err)
	}
	got, ok := Known(dir, "this program")
	a, errA := json.Marshal(&want)
	b, errB := json.Marshal(&got)
	if err := errors.Join(errA, errB); !ok || err != nil || string(a) != string(b) {
		t.Errorf("known %v, %v, and not what was written:\n%.300s\n%.300s", ok, err, b, a)
	}
	for _, by := range []string{"", "another one"} {
		if _, ok := Known(dir, by); ok {
			t.Errorf("known to %q, which did not write it", by)
		}
	}
	later := time.Now().Add(time.Hour)
	if err := os.Chtimes(filepath.Join(dir, results.FaultsFile), later, later); err != nil {
		t.Fatal(err)
	}
	if _, ok := Known(dir, "this program"); !ok {
		t.Error("not known, though only the time of a file has changed")
	}
	for _, name := range []string{results.FaultsFile, results.FactsFile, results.TrialSummaryFile, results.LatencyFile, results.StampFile} {
		path := filepath.Join(dir, name)
		was, err := os.ReadFile(path)
		if err := errors.Join(err, os.WriteFile(path, append(was, '\n'), 0o644)); err != nil {
			t.Fatal(err)
		}
		if _, ok := Known(dir, "this program"); ok {
			t.Errorf("known, though %s has changed", name)
		}
		if err := os.WriteFile(path, was, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want.Facts.Deadline *= 2
	if err := results.ReplaceFacts(dir, &want.Facts); err != nil {
		t.Fatal(err)
	}
	if _, ok := Known(dir, "this program"); ok {
		t.Error("known, though the facts were replaced")
	}
}

// writeLongTrial writes a trial of 200,000 writes that take 1 to 2 ms, of which every 50th is rejected.
func writeLongTrial(t testing.TB) (dir string) {
	t.Helper()
	dir = t.TempDir()
	w, err := results.CreateSamples(filepath.Join(dir, results.SamplesFile))
	if err != nil {
		t.Fatal(err)
	}
	const n = 200_000
	f := recordtest.Facts(20 * time.Second)
	f.Nodes, f.Offered = []string{"n1", "n2", "n3"}, n
	f.SLOBin, f.SLOTarget = 100*time.Millisecond, 0.98
	f.Guarantees = results.Guarantees{Reads: "linearizable", Durability: "a kill"}
	var batch []bench.Sample
	add := func(s bench.Sample) {
		if batch = append(batch, s); len(batch) == 1000 {
			if err := w.Record(batch); err != nil {
				t.Fatal(err)
			}
			batch = batch[:0]
		}
	}
	for i := range uint64(n) {
		due := time.Duration(i) * 100 * time.Microsecond
		s := bench.Sample{Due: due, Sent: due, Done: due + time.Millisecond + time.Duration(i%1000)*time.Microsecond, Session: i%100 + 1, User: uint32(i % 97),
			Node: uint16(i % 3), Key: i % 1000, Arg: i + 1, Kind: bench.Write, Outcome: bench.OK, Class: bench.Main}
		if i%50 == 7 {
			s.Outcome = bench.Rejected
		}
		add(s)
		if i%100 == 0 {
			add(bench.Sample{Due: due, Sent: due, Done: due + time.Millisecond, Session: 1e6, Key: 1 << 32, Arg: 1<<40 + i, Node: uint16(i / 100 % 3), Kind: bench.Write, Outcome: bench.OK, Class: bench.Probe})
		}
	}
	if err := w.Record(batch); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	f.Schema = results.Schema
	if err := results.WriteJSON(filepath.Join(dir, results.FactsFile), f); err != nil {
		t.Fatal(err)
	}
	fault := []bench.Interval{{Fault: "kill(leader)", Start: 5 * time.Second, Injected: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second, Evidence: "gone"}}
	if err := results.WriteFaults(filepath.Join(dir, results.FaultsFile), fault); err != nil {
		t.Fatal(err)
	}
	if err := results.WriteEvents(filepath.Join(dir, results.EventsFile), nil); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A long trial is analyzed from a sample of its operations. The counts must still be exact, and the other
// metrics close to those from all operations.
func TestThinnedTrialMatchesWholeTrial(t *testing.T) {
	dir := writeLongTrial(t)
	in, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	part, err := LoadThinned(dir, Thinning{Whole: 1000, Load: 50_000, Checks: 30_000}, nil)
	if err != nil {
		t.Fatal(err)
	}
	whole, thin := Analyze(in, Options{}), Analyze(part, Options{})
	if thin.Thinned == nil || len(part.Samples) > 60_000 || len(part.Samples) < 45_000 || thin.Thinned.Checked != 202_000 || thin.Thinned.Operations != 202_000 ||
		thin.Thinned.CheckShare != 1 {
		t.Fatalf("%d operations were kept: %+v", len(part.Samples), thin.Thinned)
	}
	a, b := &whole, &thin
	worst := func(s *Summary, length time.Duration) float64 {
		w, _ := WorstAt(s.Windows.Ops, length)
		return w.Ratio
	}
	for _, x := range []struct {
		metric    string
		got, want float64
		tolerance float64 // allowed relative error
	}{
		{"due", float64(b.Counts.Due), float64(a.Counts.Due), 0}, {"ok", float64(b.Counts.OK), float64(a.Counts.OK), 0}, {"rejected", float64(b.Counts.Rejected), float64(a.Counts.Rejected), 0},
		{"throughput", b.Throughput, a.Throughput, 0}, {"goodput", b.Goodput, a.Goodput, 0}, {"success", b.SuccessRatio, a.SuccessRatio, 0},
		{"intervals", b.IntervalAvailability, a.IntervalAvailability, 0}, {"worst", worst(b, time.Second), worst(a, time.Second), 0}, {"worst 100 ms", worst(b, 100*msec), worst(a, 100*msec), 0},
		{"gaps", float64(b.Gaps.Count), float64(a.Gaps.Count), 0}, {"gap", float64(b.Gaps.Max), float64(a.Gaps.Max), 0}, {"p50", float64(b.Response.P50), float64(a.Response.P50), 0.02},
		{"uptime", b.UserUptime, a.UserUptime, 0.01}, {"baseline", thin.Episodes[0].Baseline, whole.Episodes[0].Baseline, 0.03},
		{"rate", thin.Steady.Rate.Mean, whole.Steady.Rate.Mean, 0.03}, {"downtime", float64(thin.Downtime), float64(whole.Downtime), 0},
	} {
		if !(math.Abs(x.got-x.want) <= x.tolerance*math.Abs(x.want)) {
			t.Errorf("%s is %v in the sample, and %v in the whole trial", x.metric, x.got, x.want)
		}
	}
	for i, bin := range thin.Timeline {
		if w := whole.Timeline[i]; bin.Due != w.Due || bin.Good != w.Good || bin.Done != w.Done {
			t.Fatalf("bin %d is %+v in the sample, and %+v in the whole trial", i, bin, w)
		}
	}
	if whole.Checks[0].Verdict != VerdictNA || // there are no reads to check
		!reflect.DeepEqual(thin.Checks, whole.Checks) {
		t.Errorf("the checks are %+v for the sample, and %+v for the whole trial", thin.Checks, whole.Checks)
	}
	if all, err := LoadThinned(dir, Thinning{}, func(f *results.Facts) { f.Deadline = 1 }); err != nil || all.Thinned != nil || len(all.Samples) != 202_000 || all.Facts.Deadline != 1 {
		t.Errorf("%v: a short trial was thinned", err)
	}
}

// TestLongLog checks that the outages and the highest latency of a sampled log are exact. Its writes
// fail for 3 s, and its reads fail during the middle second of that period.
func TestLongLog(t *testing.T) {
	const n, step = 100_000, 100 * time.Microsecond
	var requests []bench.Sample
	for i := range n {
		at := time.Duration(i) * step
		s := bench.Sample{Due: at, Sent: at, Done: at + time.Millisecond, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK}
		if i%2 == 0 {
			s.Kind = bench.Write
		}
		if second := at / time.Second; second == 3 || s.Kind == bench.Write && second >= 2 && second < 5 {
			s.Outcome = bench.Unknown
		}
		if i == 77 {
			s.Done = at + 90*time.Millisecond
		}
		requests = append(requests, s)
	}
	dir := recordtest.Store(t, Input{Samples: requests, Facts: results.Facts{
		Schema: results.Schema, Trial: "log-1", System: "log", Repeat: 1,
		Nodes: []string{"all"}, Duration: n * step, Deadline: 100 * time.Millisecond,
		Guarantees: results.Guarantees{Reads: "unchecked"}, Kind: results.ImportKind, Elsewhere: &results.Elsewhere{Log: &results.RequestLog{}},
	}})
	in, err := LoadThinned(dir, Thinning{Whole: 1, Load: 500}, nil)
	if err != nil || len(in.Samples) > 1000 {
		t.Fatalf("%d samples in memory: %v", len(in.Samples), err)
	}
	s := Analyze(in, Options{})
	down := map[string]float64{}
	for _, k := range s.ByKind {
		down[k.Kind] = float64(k.Gaps.Total)
	}
	for name, c := range map[string][2]float64{
		"full outage": {float64(s.Gaps.Max), 1000}, "reads": {down["read"], 1000}, "writes": {down["write"], 3000},
		"failures": {float64(s.Counts.Unknown), 20_000}, "highest latency": {float64(s.Response.Successful.Max), 90},
	} {
		if c[0] < c[1]-1 || c[0] > c[1]+1 {
			t.Errorf("%s: %v, want %v", name, c[0], c[1])
		}
	}
}
