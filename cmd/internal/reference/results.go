package reference

import (
	"reflect"

	"nines/analysis"
	"nines/analysis/calibration"
	"nines/analysis/claims"
	"nines/analysis/episodes"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/bench"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/watch"
	"nines/results"
)

// A resultFile is a file in a results directory.
type resultFile struct {
	name, contents string
	fields         func(*fieldWriter) // nil if it has no documented fields
}

func jsonOf[T any](w *fieldWriter) { w.object(reflect.TypeFor[T]()) }

// cacheOf documents a derived file. Only the fields that scripts need have descriptions.
func cacheOf[T any](w *fieldWriter) {
	w.cache = true
	jsonOf[T](w)
	w.cache = false
}

func runFiles() []resultFile {
	return []resultFile{
		{results.ManifestFile, "The effective scenario, the command line, versions and the machine.", jsonOf[results.Manifest]},
		{results.SummaryFile, "One row per trial, or per part of a trial.", func(w *fieldWriter) { w.page.summaryCSV() }},
		{results.EpisodesFile, "Downtime and other metrics per fault injection, as distributions.", cacheOf[episodes.Set]},
		{results.ThresholdsFile, "The outcome of each threshold, if the run had any. `nines report` keeps it.", jsonOf[results.Thresholds]},
		{results.ReportFile, "The report, as a self-contained web page.", nil},
		{results.TablesFile, "The report's tables in Markdown, with the details folded. For a run of several systems and faults, only the main ones.", nil},
		{results.ChartsDir + "/", "The report's charts, each as an SVG file and as a PNG image of 160 dpi. `--figure` draws one [for a paper](../guides/read-a-report.md#figures-for-a-paper).", nil},
		{results.BenchFile, "Results in Go benchmark format, for benchstat.", nil},
		{results.TrialsDir + "/", "One directory per trial. A name that ends in `.partial` marks an incomplete trial.", nil},
	}
}

func trialFiles() []resultFile {
	return []resultFile{
		{results.SamplesFile, "The history: one row per operation.", func(w *fieldWriter) { w.parquet(results.SamplesFile, reflect.TypeFor[results.SampleWriter]()) }},
		{results.TxnsFile, "The steps of transactions, if the workload has any.", func(w *fieldWriter) { w.parquet(results.TxnsFile, reflect.TypeFor[results.TxnWriter]()) }},
		{results.FaultsFile, "Each fault injection, with its observed effect.", jsonOf[bench.Interval]},
		{results.EventsFile, "Leader changes, restarts and snapshots.", jsonOf[bench.Event]},
		{results.PositionsFile, "The log position of each node, every 100 ms, if the system has [positions](../measurement.md#time-without-redundancy).", jsonOf[results.Positions]},
		{results.FactsFile, "The trial's configuration and counters.", jsonOf[results.Facts]},
		{results.FilesFile, "The size and the checksum of each file above, which together are the trial's records.", jsonOf[results.Files]},
		{results.TrialSummaryFile, "All metrics, validity checks and consistency checks. It is a cache: every command computes it again if another build of nines wrote it.", cacheOf[analysis.Summary]},
		{results.LatencyFile, "Response times as an HdrHistogram log, per second and kind of operation.", nil},
		{results.StampFile, "A digest that shows whether those two files are current.", nil},
		{results.NodesDir + "/", "The log of each node.", nil},
		{"config/", "The command lines and configuration files of each real server node, with secrets redacted.", nil},
		{results.FirstAttemptDir + "/", "The files of the first attempt, if `restart_invalid` or `--jobs` reran the trial.", nil},
		{results.StacksFile, "Goroutine stacks, if the trial hung or crashed.", nil},
		{"cpu.pprof", "A CPU profile, if the environment variable `NINES_PROFILE` was set.", nil},
	}
}

func commandFiles() []resultFile {
	return []resultFile{
		{watch.OutagesFile, "`nines watch`: the outages, in the format that `nines project` reads.", func(w *fieldWriter) { w.csv(watch.OutagesFile, watch.OutageColumns()) }},
		{explore.RecordFile, "`nines explore`: its settings, progress and findings. [The guide](../guides/find-faults.md#files) describes it.", nil},
		{results.FoundFile, "`nines saturate`: the knees and all trials of the search.", jsonOf[saturation.Report]},
		{results.KneeFile, "`nines saturate`: the knees, as `load.knee` for a scenario.", nil},
		{results.SeriesFile, "`nines run` with several scenarios, and `nines claims`: the directories of the runs.", jsonOf[results.Series]},
		{results.ClaimsFile, "`nines claims`: the verdict on each claim.", jsonOf[claims.Report]},
		{scorecard.File, "`nines scorecard`: one row per system. [The guide](../guides/scorecard.md#files) describes it.", nil},
		{results.CalibrationFile, "`nines calibrate`: expected and measured values.", jsonOf[calibration.Report]},
		{results.CalibrationTables, "`nines calibrate`: the same as Markdown tables.", nil},
		{"projection.html", "`nines project`: projected yearly availability.", nil},
	}
}

func resultsPage() (string, error) {
	p := newPage("Result files")
	p.paragraph("Every run writes a results directory, by default `results/SCENARIO-TIME`. `nines report DIR` recomputes the metrics and the " +
		"report from the recorded files.")
	groups := []struct {
		title string
		files []resultFile
	}{{"Files of a run", runFiles()}, {"Files of a trial", trialFiles()}, {"Files of other commands", commandFiles()}}
	for _, g := range groups {
		var rows [][]string
		for _, f := range g.files {
			name := code(f.name)
			if f.fields != nil {
				name = link(name, f.name)
			}
			rows = append(rows, []string{name, f.contents})
		}
		p.heading(2, g.title)
		p.table([]string{"File", "Contents"}, rows)
	}
	p.heading(2, "Conventions")
	p.paragraph("A suffix gives the unit: `_ns`, `_us`, `_ms`, `_s` or `_ops_s` (operations per second). Points in time count from the start of " +
		"the measured period unless stated otherwise, and are negative during the warm-up. In JSON, a metric without a value is `null`, and an " +
		"infinite one is the string `\"inf\"`. Fields that do not apply may be absent, as may fields that are newer than the file.")
	w := newFieldWriter(p)
	for _, g := range groups {
		for _, f := range g.files {
			if f.fields != nil {
				f.fields(w)
			}
		}
	}
	return p.String(), w.finish()
}
