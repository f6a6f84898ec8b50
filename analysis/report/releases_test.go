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
	"nines/analysis/internal/metric"
	"nines/analysis/stored"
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
	"e8fe484f": {"maintenance", "shards", "search/broken-decision/durable/run", "scorecard/paxos/faults", "scorecard/paxos/half-load"},
	"cb5e9d9f": {"transactions", "fault-table", "search/broken-decision/bank/run", "scorecard/2pc/faults"},
	"a8b8f981": {"parts", "transactions", "request-log"},
	"3258aaef": {"protocols"},

	"3258aaef-scenarios": {"pinned"},
}

// corrected matches, for some runs, the fields that a release got wrong or measured less carefully.
var corrected = map[string]string{
	// On a noisy machine, pauses of about 50 ms are below the floor. The longest outage must stay.
	"81cd49f/realtime": shortPauses,
	"f96929b/realtime": shortPauses + `|outcome.after_ms: 1747\.`,
	// A baseline that is slow, but has no outage, only gets a warning. Three lost writes were SLO outages of their node,
	// although it served the reads between them.
	"f96929b/servers": `healthy baseline.pass: true|redis-1/.*by_node\[0\]\.slo\.total_ms: 2200\.`,
	// Each round of writes was an SLO outage of two shards that served reads.
	"a8b8f981/transactions": `percolator-1/.*by_shard\.s[23]\.(out_)?slo\.total_ms: 0,|` + fewRequests,
	// A fault was called unharmed although it was active during the next fault's outage.
	// The node that it stopped had its outage under the next fault.
	"67eee934/search/broken-vote/allowed-no-progress/run": `episodes\[0\]\.outcome\.ending: out until healed, was unharmed|episodes\[[01]\]\.by_node\[3\]`,
	// Requests of the workload succeeded within the outages.
	"67eee934/broker":      `slo\.total_ms: 4957\.`,
	"cb5e9d9f/fault-table": `availability: 0\.42584|` + fewRequests,
	// A fault that made requests late was called unharmed.
	"e8fe484f/scorecard/paxos/faults": lateRequests,
	// The resolution included the error bounds of the outages. The rates were divided by the rounded period.
	"ccfdddda/request-log": `resolution_ms|_ops_s(\.mean)?: 40\.06\d*, was 40$`,
	"a8b8f981/request-log": `_ops_s(\.mean)?: 12\.73\d*, was 12\.59`,
	// The requests of the later parts included those of their lead-ins.
	"a8b8f981/parts": `^(summary\.csv\[[12]\]\.|trials/\S+\.[23]/summary\.json\.(by_kind\[\d\]\.)?)(` + ofRequests + `)`,
	// The CSV file had a bound on pauses that are no outages, which the tables and the thresholds did not have.
	// Faults that set no replica back had a catch-up, which lowered the mean.
	// Requests of the workload succeeded within both outages of EPaxos.
	"3258aaef/protocols": `^summary\.csv\[1\]\.\w*(availability|downtime|gap|slo_outage)|` +
		`epaxos-1/summary\.json\.(episodes\[1\]\.|by_kind\S*\.)?(by_kind|gaps|slo|out|inject|failover\.first_write)|` +
		`gap_max_upper_ms: 0,|catch_up_upper_ms: 100,|redundancy\.after_healing_ms: <nil>, was 0$`,
	// Only the lost writes of the probes were counted.
	"f96929b/servers-data-loss": `lost_writes: 247, was 177|writes\.(lost: 247, was 177|acknowledged: 308, was 238)|` + sameLeader,
	// A system file without guarantees was said to have a configuration that discards data.
	"ccfdddda/system-file": sameLeader + `|durable\.waiver: the system declares no`,
}

// Too few requests for a p99 invalidated counts that are no percentiles.
const fewRequests = `invalid_metrics has (leader_changes|in_doubt_txns): <nil>`

// A leader that came back counted as a new one.
const sameLeader = `detect_ms: <nil>`

const ofRequests = `due|requests|ok|counts|throughput|good|(\w+_)?latency|response|service|lag|independent|weak|by_region|success|error_rate|user_uptime|(\w+_)?availability|downtime_(year_)?ms`

// The ratios and percentiles of a fault included its healing, and a time until healing had an upper bound.
const (
	withHealing = `^summary\.csv\S*\.fault_|episodes\[\d+\]\.latency\.`
	untilHealed = `^summary\.csv\S*(_upper_ms: \+Inf,|availability_lower: 0,|\.detect_ms: [\d.]+, was $)`
)

const lateRequests = `ending: degraded, was unharmed`

const shortPauses = `csv\S*\.gaps:|gap_total_ms|(read|write)_downtime_ms|(gaps|\.out\w*|_reach\.\w+)\.(count|total_ms|list)|heal\.gap|_reach\.partial|heal_reach`

// The times that derive from outages must stay within the resolution. The fields that describe the meter itself
// need not.
const (
	outageTimes = `(gap|_downtime|slo|\.out|reach|first_write|all_serve|application|backlog).*_ms$`
	meterFields = `\.(lower_ms|upper_ms|lag_ms|threshold_ms|noise_floor_ms|uncounted|election_timeouts)\b`
)

// tolerance returns by how much each field of a run may differ.
func tolerance(all []analysis.Summary) func(path string) float64 {
	var resolution analysis.MS
	for _, s := range all {
		for _, k := range append(s.ByKind, analysis.KindOut{Gaps: s.Gaps}) {
			if k.Gaps.Measured {
				resolution = max(resolution, k.Gaps.Resolution)
			}
		}
	}
	times := regexp.MustCompile(outageTimes)
	return func(path string) float64 {
		if times.MatchString(path) {
			return float64(resolution)
		}
		return 0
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
	opened, err := stored.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	run, all := opened.Run, opened.Summaries
	if m := run.Manifest(); m.Gaps != nil {
		t.Errorf("the intact run has gaps: %s", m.DescribeGaps())
	}
	summary := func(w io.Writer) error { return SummaryCSV(w, all) }
	if err := results.WriteFile(run.Path(results.SummaryFile), summary); err != nil {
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
				within := tolerance(all)
				differences := diff("summary.csv", readCSV(t, released), readCSV(t, today), within)
				for _, s := range all {
					file := filepath.Join(results.TrialsDir, s.Facts.Trial, results.TrialSummaryFile)
					differences = append(differences, diff(file, readJSON(t, released, file), readJSON(t, today, file), within)...)
				}
				differences = slices.DeleteFunc(differences, regexp.MustCompile(meterFields).MatchString)
				differences = slices.DeleteFunc(differences, isLongerSLOOutage)
				differences = slices.DeleteFunc(differences, regexp.MustCompile(withHealing+"|"+untilHealed).MatchString)
				differences = slices.DeleteFunc(differences, regexp.MustCompile(`summary\.json\.invalid_metrics`).MatchString) // summary.csv has them
				if fields := corrected[release+"/"+name]; fields != "" {
					differences = slices.DeleteFunc(differences, regexp.MustCompile(fields).MatchString)
				}
				for _, d := range differences[:min(20, len(differences))] {
					t.Error(d)
				}
				if err := Ending(io.Discard, all, View{}); err != nil {
					t.Error(err)
				}
				if _, err := NewLive(run.Manifest(), all); err != nil {
					t.Error(err)
				}
				wantEqualRuns(t, released, today)
			})
		}
	}
}

// wantEqualRuns checks that a recording equals its reported copy in all metrics. The first is analyzed, and the second
// is read from its cache.
func wantEqualRuns(t *testing.T, recording, reported string) {
	t.Helper()
	var sides [2]compare.Run
	for i, dir := range []string{recording, reported} {
		run, err := stored.Open(t.Context(), dir)
		if err == nil {
			sides[i], err = compare.Of(run)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	var values [2]string
	for i := range sides {
		var b strings.Builder
		if err := results.EncodeJSON(&b, []any{SystemsJSON(sides[i].Summaries()), sides[i].Summaries()}); err != nil {
			t.Fatal(err)
		}
		values[i] = b.String()
	}
	if values[0] != values[1] {
		t.Error("the recording and its reported copy have different metrics")
	}
}

// isLongerSLOOutage reports whether a difference is an SLO outage that has grown, or the list of those. They could be
// shorter than the downtime.
func isLongerSLOOutage(difference string) bool {
	path, values, _ := strings.Cut(difference, ": ")
	if !regexp.MustCompile(`[._ ]slo[._]`).MatchString(path) {
		return false
	}
	var now, was float64
	_, err := fmt.Sscanf(values, "%g, was %g", &now, &was)
	isTotal := err == nil && strings.Contains(path, "total_ms")
	return !isTotal || now > was
}

// proseFields hold explanations, whose wording may change.
var proseFields = []string{"by", "saw", "do", "why", "invalid_reasons", "warnings", "why_verdict"}

// diff lists what a release wrote that is missing or different today. Additions are allowed.
func diff(path string, released, today any, within func(path string) float64) (differences []string) {
	switch was := released.(type) {
	case map[string]any:
		now, _ := today.(map[string]any)
		if same, ok := now["requests_with_healing"]; ok && was["requests_with_healing"] == nil {
			now["requests"] = same
		}
		if dependsOnHealing(was) && now != nil {
			return nil
		}
		for key, value := range was {
			if !slices.Contains(proseFields, key) {
				differences = append(differences, diff(path+"."+key, value, now[key], within)...)
			}
		}
		return differences
	case []any:
		now, _ := today.([]any)
		if byName := named(was); byName != nil {
			return diff(path, byName, named(now), within)
		}
		if !slices.ContainsFunc(was, isLaterImpact) {
			now = slices.DeleteFunc(now, isLaterImpact)
		}
		if len(was) != len(now) {
			return []string{fmt.Sprintf("%s: %d elements, was %d", path, len(now), len(was))}
		}
		for i := range was {
			differences = append(differences, diff(fmt.Sprintf("%s[%d]", path, i), was[i], now[i], within)...)
		}
		return differences
	case float64: // architectures differ in the last bits
		if now, ok := today.(float64); ok && (now == was || math.Abs(now-was) <= 1e-9*math.Abs(was)+within(path)) {
			return nil
		}
	}
	if released != today {
		return []string{fmt.Sprintf("%s: %v, was %v", path, today, released)}
	}
	return nil
}

// dependsOnHealing reports whether an object describes the requests during or after a fault. Releases counted those of
// its healing as during the fault.
func dependsOnHealing(fields map[string]any) bool {
	phase, _ := fields["phase"].(string)
	isUnderFault := fields["on_hit"] != nil && fields["fault"] != nil
	return isUnderFault || strings.HasPrefix(phase, "during") || strings.HasPrefix(phase, "after")
}

// isLaterImpact reports whether an element of a list is the impact of a validity check that releases before cb5e9d9f lacked.
func isLaterImpact(element any) bool {
	fields, _ := element.(map[string]any)
	checks, _ := fields["checks"].([]any)
	return len(checks) == 1 && checks[0] == "server CPU"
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

func todaysColumn(name string) string {
	if before, unit, isBound := strings.Cut(name, "_upper"); isBound {
		return results.MigrateMetric(before) + "_upper" + unit
	}
	return results.MigrateMetric(name)
}

// readCSV reads summary.csv as a list of rows, whose cells are keyed by today's names of their columns.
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
			key := todaysColumn(records[0][i])
			if key == "invalid_metrics" || key == "weak_percentiles" { // later releases have more metrics
				for name := range strings.SplitSeq(cell, "; ") {
					if _, isMetric := metric.Find(todaysColumn(name)); isMetric {
						row[key+" has "+todaysColumn(name)] = true
					}
				}
				continue
			}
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
