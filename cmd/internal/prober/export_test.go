package prober

import (
	"bytes"
	"encoding/csv"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/results"
	"nines/results/history"
)

// export stores a watch as a trial, and returns its CSV file.
func export(t *testing.T, r *recording, facts results.Facts) []byte {
	t.Helper()
	facts.Schema = results.Schema
	run, err := results.Create(t.TempDir(), results.Manifest{Name: "watch", Trials: []results.Entry{{Trial: facts.Trial, System: facts.System, State: results.Planned}}})
	if err != nil {
		t.Fatal(err)
	}
	dir, err := setup.WriteTrial(run, run.Manifest().Trials[0], nil, func(files *results.Trial) (trial.Result, error) {
		return trial.Result{Facts: facts}, files.Samples.Record(r.samples)
	})
	if err != nil {
		t.Fatal(err)
	}
	if facts.Unfinished, err = analysis.UnfinishedRequests(dir); err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := history.WriteCSV(&file, &history.History{Facts: facts, Samples: r.samples}); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// recount computes the error rate of an export as the manual says.
func recount(t *testing.T, file []byte, period time.Duration) float64 {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var requests, failed float64
	for _, row := range rows[1:] {
		cell := func(name string) string { return row[slices.Index(rows[0], name)] }
		due, _ := time.ParseDuration(cell("due_ms") + "ms")
		if cell("class") != "main" || due < 0 || due >= period || cell("unfinished") == "omitted" || cell("unfinished") == "excused" {
			continue
		}
		requests++
		if cell("outcome") != "ok" {
			failed++
		}
	}
	return failed / requests
}

func TestExportHasTheErrorRateOfTheWatch(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 9))
		s, b := randomSlowBackend(random)
		b.err, b.hold = pick(random, nil, errors.New("status 503")), pick(random, b.hold, b.hold, time.Hour)
		s.held = b.respond
		r, watched := s.watch(t, seed)
		file := export(t, r, watched.Facts)
		path := filepath.Join(t.TempDir(), "watch.csv")
		if err := os.WriteFile(path, file, 0o600); err != nil {
			t.Fatal(err)
		}
		h, err := history.Read(path, history.Options{Deadline: watched.Facts.Deadline, Period: watched.Facts.Duration, Check: history.Nothing})
		if err != nil {
			t.Fatal(err)
		}
		imported := analysis.Analyze(analysis.Input{Facts: h.Facts, Samples: h.Samples}, analysis.Options{})
		c := watched.Counts
		if imported.Counts != c {
			t.Errorf("seed %d: the export has %+v, and the watch %+v", seed, imported.Counts, c)
		}
		want := float64(c.Due-c.OK-c.Unfinished.Excused) / float64(c.Due-c.Unfinished.Excused)
		if got := recount(t, file, watched.Facts.Duration); math.Abs(got-want) > 1e-12 {
			t.Errorf("seed %d: the rows give an error rate of %g, want %g", seed, got, want)
		}
		if want == 0 && c.Unfinished.Doubtful == 0 {
			wantStatus(t, &imported, "error_rate = 0", threshold.Pass)
		}
	})
}
