package report

import (
	"archive/zip"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/results"
)

// releasedRuns are the results directories in testdata/releases. Each was recorded by the release
// that names its archive, and holds the records and the summaries that the release computed. Never
// regenerate them: they stand for the directories that users have.
var releasedRuns = map[string][]string{
	"81cd49f":  {"protocols", "realtime", "transactions"},
	"f96929b":  {"protocols", "realtime", "transactions", "watch", "servers", "servers-data-loss", "servers-paused-leader"},
	"ccfdddda": {"system-file", "watch", "request-log"},
	"67eee934": {"broker", "watch", "search/broken-quorum/linearizable/run", "search/broken-vote/allowed-no-progress/run"},
}

// corrected matches, for some runs, the fields that a release got wrong or measured less carefully.
var corrected = map[string]string{
	// Late responses to earlier probes split an outage, and two slowdowns counted as outages.
	"81cd49f/realtime": `gap|\.out(_reads)?\.|_reach\.`,
	// The outages of an application had no lag.
	"f96929b/servers-paused-leader": `application.*lag_ms`,
	// Only the lost writes of the probes were counted.
	"f96929b/servers-data-loss": `writes_lost: 247, was 177|writes\.(lost: 247, was 177|acknowledged: 308, was 238)`,
	// An outage ends one latency before a response, and that latency is now taken from the requests around it.
	"ccfdddda/request-log": `gap|slo|resolution`,
}

// wantSameDowntime checks that the downtime in each row of summary.csv is within its resolution of what it was.
// The total may also have lost the gaps that are now listed as slowdowns.
func wantSameDowntime(t *testing.T, released, today []any, summaries []analysis.Summary) {
	t.Helper()
	cell := func(row any, column string) float64 {
		for key, value := range row.(map[string]any) {
			if strings.HasSuffix(key, " "+column) {
				return value.(float64)
			}
		}
		return math.NaN()
	}
	for i := range released {
		slowdowns := map[string]float64{}
		for _, o := range summaries[i].Gaps.Uncounted {
			slowdowns["gap_total_ms"] += float64(o.Upper)
		}
		for column, periods := range map[string]float64{"gap_total_ms": 1, "gap_max_ms": 1, "write_gap_total_ms": 2, "read_gap_total_ms": 2} {
			if was, now := cell(released[i], column), cell(today[i], column); !(math.Abs(now-was) <= periods*cell(released[i], "resolution_ms")+slowdowns[column]) {
				t.Errorf("row %d: %s is %v, was %v", i, column, now, was)
			}
		}
	}
}

// unpack extracts one results directory of a release.
func unpack(t *testing.T, release, name string) string {
	t.Helper()
	archive, err := zip.OpenReader(filepath.Join("testdata", "releases", release+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	run, err := fs.Sub(archive, name)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, run); err != nil {
		t.Fatal(err)
	}
	return dir
}

// reanalyze computes the summaries of a results directory again, as nines report does.
func reanalyze(t *testing.T, dir string) (*results.Run, []analysis.Summary) {
	t.Helper()
	run, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []analysis.Summary
	var rows []results.Row
	for _, trial := range run.TrialDirs() {
		s, err := analysis.Trial(trial, analysis.Options{})
		if err != nil {
			t.Fatal(err)
		}
		all, rows = append(all, s), append(rows, analysis.Row(&s))
	}
	if err := results.WriteSummary(run.Path(results.SummaryFile), rows); err != nil {
		t.Fatal(err)
	}
	return run, all
}

func TestReleasedResultsKeepTheirValues(t *testing.T) {
	for release, names := range releasedRuns {
		for _, name := range names {
			t.Run(release+"/"+name, func(t *testing.T) {
				t.Parallel()
				released, today := unpack(t, release, name), unpack(t, release, name)
				run, all := reanalyze(t, today)
				if len(all) == 0 {
					t.Fatal("no trial was opened")
				}
				differences := diff("summary.csv", readCSV(t, released), readCSV(t, today))
				for _, s := range all {
					file := filepath.Join(results.TrialsDir, s.Facts.Trial, results.TrialSummaryFile)
					differences = append(differences, diff(file, readJSON(t, released, file), readJSON(t, today, file))...)
				}
				if fields := corrected[release+"/"+name]; fields != "" {
					differences = slices.DeleteFunc(differences, regexp.MustCompile(fields).MatchString)
					wantSameDowntime(t, readCSV(t, released), readCSV(t, today), all)
				}
				for _, d := range differences[:min(20, len(differences))] {
					t.Error(d)
				}
				// nines compare reads the release's own summaries without analysing them again.
				old, err := compare.Read(released)
				if err != nil {
					t.Fatal(err)
				}
				for _, summaries := range [][]analysis.Summary{all, old.Summaries()} {
					if err := Ending(io.Discard, summaries, View{}); err != nil {
						t.Error(err)
					}
					if _, err := NewLive(run.Manifest(), summaries); err != nil {
						t.Error(err)
					}
				}
			})
		}
	}
}

// proseFields hold explanations, whose wording may change.
var proseFields = []string{"by", "saw", "do", "why", "invalid_reasons", "warnings", "why_verdict"}

// diff lists what a release wrote that is missing or different today. Additions are allowed.
func diff(path string, released, today any) (differences []string) {
	switch was := released.(type) {
	case map[string]any:
		now, _ := today.(map[string]any)
		for key, value := range was {
			if !slices.Contains(proseFields, key) {
				differences = append(differences, diff(path+"."+key, value, now[key])...)
			}
		}
		return differences
	case []any:
		now, _ := today.([]any)
		if byName := named(was); byName != nil {
			return diff(path, byName, named(now))
		}
		if len(was) != len(now) {
			return []string{fmt.Sprintf("%s: %d elements, was %d", path, len(now), len(was))}
		}
		for i := range was {
			differences = append(differences, diff(fmt.Sprintf("%s[%d]", path, i), was[i], now[i])...)
		}
		return differences
	case float64: // architectures differ in the last bits
		if now, ok := today.(float64); ok && (now == was || math.Abs(now-was) <= 1e-9*math.Abs(was)) {
			return nil
		}
	}
	if released != today {
		return []string{fmt.Sprintf("%s: %v, was %v", path, today, released)}
	}
	return nil
}

// named indexes a list of checks by name; it returns nil for any other list.
func named(list []any) (byName map[string]any) {
	for _, element := range list {
		fields, _ := element.(map[string]any)
		name, ok := fields["name"].(string)
		if !ok || byName[name] != nil {
			return nil
		}
		if byName == nil {
			byName = map[string]any{}
		}
		byName[name] = element
	}
	return byName
}

func readJSON(t *testing.T, dir, file string) (value any) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, file))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// readCSV reads summary.csv as a list of rows, whose cells are keyed by column number and name.
func readCSV(t *testing.T, dir string) (rows []any) {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, results.SummaryFile))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	records, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, record := range records[1:] {
		row := map[string]any{}
		for i, cell := range record {
			if slices.Contains(proseFields, records[0][i]) {
				continue
			}
			key := fmt.Sprint(i, " ", records[0][i])
			if x, err := strconv.ParseFloat(cell, 64); err == nil {
				row[key] = x
			} else {
				row[key] = cell
			}
		}
		rows = append(rows, row)
	}
	return rows
}
