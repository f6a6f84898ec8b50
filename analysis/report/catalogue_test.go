package report

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/section"
	"nines/analysis/plot"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/results"
)

// mixedTrial lasts 10 s. Four fifths of its requests are reads of 1 to 2 ms, and the others are writes of 20 to 21 ms. If
// outage is not 0, a fault from 5 s to 9 s stops the service for that long, and makes writes take 30 ms longer.
func mixedTrial(outage time.Duration) analysis.Summary {
	const ms = time.Millisecond
	down := record.Period{From: 5003 * ms, To: 5003*ms + outage}
	in := recordtest.UncheckedTrial()
	in.Facts.Offered = 5000
	in.Facts.Abandon = time.Minute
	in.Facts.Deadline = 100 * ms
	in.Faults[0].HealFrom = 9 * time.Second
	in.Faults[0].End = 9 * time.Second
	if outage == 0 {
		in.Faults = nil
		in.Events = in.Events[:1]
	}
	in.Samples = recordtest.Writes(bench.Main, 0, 0, 2*ms, -time.Second, 10*time.Second, ms)
	for i := range in.Samples {
		s := &in.Samples[i]
		s.Done += time.Duration(i*37%101) * ms / 101
		switch {
		case down.From <= s.Due && s.Due < down.To:
			s.Outcome = bench.Rejected
		case i%5 > 0:
			s.Kind = bench.Read
		case outage > 0 && s.Due >= 5*time.Second && s.Due < 9*time.Second:
			s.Done += 49 * ms
		default:
			s.Done += 19 * ms
		}
	}
	for node := range 2 {
		phase := time.Duration(node) * 5 * ms
		in.Samples = append(in.Samples, recordtest.Writes(bench.Probe, node, phase, 10*ms, -time.Second, 10*time.Second, ms, down)...)
	}
	return analysis.Analyze(in, analysis.Options{})
}

// numbersOf returns the values in the first row of a table, by heading.
func numbersOf(t section.Table) map[string]float64 {
	all := map[string]float64{}
	for i, c := range t.Rows[0] {
		switch heading := t.Columns[i].Heading; {
		case c.Value == nil || heading == "n" || heading == "worst":
		case c.Complement:
			all[heading] = 1 - c.Value.Estimate
		default:
			all[heading] = c.Value.Estimate
		}
	}
	return all
}

// summaryNumbers returns every number in the tables of a summary, each of which must be a metric.
func summaryNumbers(t *testing.T, r *section.Report) map[metric.ID]float64 {
	all := map[metric.ID]float64{}
	for _, table := range r.Summary().Tables {
		ids, ofFaults := r.Run.SummaryMetrics(), strings.Contains(table.Title, "each fault") || table.Title == "Faults"
		if ofFaults { // these repeat headings of the other tables, for the later metrics
			slices.Reverse(ids)
		}
		for heading, x := range numbersOf(table) {
			heading = strings.TrimSuffix(heading, " ≤100 ms")
			at := slices.IndexFunc(ids, func(id metric.ID) bool {
				return id.Metric().Heading() == heading || ofFaults && id.Metric().Heading() == "fault "+heading
			})
			if at < 0 {
				t.Fatalf("%q in %q is none of the metrics %s", heading, table.Title, ids)
			}
			all[ids[at]] = x
		}
	}
	return all
}

func near(a, b float64) bool { return math.Abs(a-b) <= 1e-5*math.Abs(b) }

func statusOfThreshold(t *testing.T, text string, trials ...analysis.Summary) threshold.Status {
	t.Helper()
	parsed, err := threshold.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return parsed.Evaluate(trials, nil)[0].Status
}

func comparedRows(t *testing.T, chosen compare.Chosen, trials []analysis.Summary) map[metric.ID]float64 {
	a := compare.Run{Dir: "a"}
	for _, s := range trials {
		a.Trials = append(a.Trials, compare.NewTrial(s, nil))
	}
	c, err := chosen.Runs(a, compare.Run{Dir: "b", Trials: a.Trials})
	if err != nil {
		t.Fatal(err)
	}
	all := map[metric.ID]float64{}
	for _, r := range c.Pairs[0].Rows {
		if r.Chosen && !r.Supplementary {
			all[metric.ID(r.Metric)] = float64(r.B)
		}
	}
	return all
}

func jsonNumbers(t *testing.T, trials []analysis.Summary) map[metric.ID]float64 {
	var systems []struct {
		Metrics map[metric.ID]struct{ Value analysis.MS }
	}
	text, err := json.Marshal(SystemsJSON(trials))
	if err = cmp.Or(err, json.Unmarshal(text, &systems)); err != nil {
		t.Fatal(err)
	}
	all := map[metric.ID]float64{}
	for id, v := range systems[0].Metrics {
		all[id] = float64(v.Value)
	}
	return all
}

func csvNumbers(t *testing.T, trials []analysis.Summary) map[metric.ID]float64 {
	var text bytes.Buffer
	written := SummaryCSV(&text, trials)
	lines, err := csv.NewReader(&text).ReadAll()
	if err = cmp.Or(written, err); err != nil {
		t.Fatal(err)
	}
	all := map[metric.ID]float64{}
	for i, name := range lines[0] {
		if x, err := strconv.ParseFloat(lines[1][i], 64); err == nil {
			all[metric.ID(name)] = x
		}
	}
	return all
}

func benchNumbers(line results.BenchLine) map[metric.ID]float64 {
	all := map[metric.ID]float64{}
	for _, v := range line.Values {
		if v.Unit == "ops/s" {
			all[metric.Throughput] = v.Value
		} else {
			all[metric.ID(strings.NewReplacer("-", "_", "/", "_").Replace(v.Unit))] = v.Value
		}
	}
	return all
}

func goNumbers(trials []analysis.Summary) map[metric.ID]float64 {
	faults := len(trials[0].Episodes) > 0
	all := map[metric.ID]float64{}
	for _, m := range GoMetrics(faults) {
		x, _, _ := m.Of(trials)
		switch {
		case strings.HasSuffix(m.Unit, "-sec"):
			x *= 1000
		case strings.HasSuffix(m.Unit, "-%"):
			x /= 100
		case strings.HasSuffix(m.Unit, "/op"): // an operation is a trial
			x *= float64(len(trials))
		}
		all[m.id] = x
	}
	return all
}

func TestEveryNumberOfTheSummaryIsInEveryOutput(t *testing.T) {
	failover := mixedTrial(time.Second)
	for name, c := range map[string]struct {
		trials  []analysis.Summary
		numbers int
	}{
		"no fault": {[]analysis.Summary{mixedTrial(0)}, 5},
		"fault":    {[]analysis.Summary{failover}, 9},
		"repeats":  {[]analysis.Summary{failover, mixedTrial(900 * time.Millisecond), mixedTrial(3 * time.Second)}, 9},
	} {
		t.Run(name, func(t *testing.T) {
			r := section.NewReport(results.Manifest{}, c.trials)
			summary := summaryNumbers(t, r)
			if len(summary) < c.numbers {
				t.Fatalf("the summary has only %v", summary)
			}
			outputs := map[string]map[metric.ID]float64{
				"JSON":           jsonNumbers(t, c.trials),
				"go test -bench": goNumbers(c.trials),
				"compare":        comparedRows(t, compare.Usual(), c.trials),
			}
			if len(c.trials) == 1 { // these do not combine trials
				outputs["summary.csv"] = csvNumbers(t, c.trials)
				outputs["bench.txt"] = benchNumbers(BenchLines(c.trials)[0])
			}
			tables := tablesOf(r.Parts(section.Markdown))
			for id, want := range summary {
				for output, numbers := range outputs {
					if got, ok := numbers[id]; !ok || !near(got, want) {
						t.Errorf("%s is %v in the summary, but %v in %s", id, want, got, output)
					}
				}
				heading := id.Metric().Heading()
				has := func(t section.Table) bool { // in the row of a fault, success_ratio covers the time of that fault
					return near(numbersOf(t)[heading], want) || near(numbersOf(t)[strings.TrimPrefix(heading, "fault ")], want)
				}
				if !slices.ContainsFunc(tables, has) {
					t.Errorf("no table has %s = %v", id, want)
				}
				checkChart(t, id, want, c.trials)
				if len(c.trials) == 1 {
					checkThresholdsAround(t, id, want, c.trials[0])
				}
			}
		})
	}
}

// checkChart requires the chart of a metric, if it has one, to state its value to two digits.
func checkChart(t *testing.T, id metric.ID, ms float64, trials []analysis.Summary) {
	draw := map[metric.ID]func([]analysis.Summary) plot.Chart{
		metric.LatencyP50: plot.Percentiles, metric.LatencyP99: plot.Percentiles, metric.WriteDowntime: plot.Gaps,
	}[id]
	if draw == nil {
		return
	}
	alt := strings.ReplaceAll(draw(trials).Alt, "\u00a0", " ")
	for _, text := range regexp.MustCompile(`[\d.]+ m?s\b`).FindAllString(alt, -1) {
		if d, _ := time.ParseDuration(strings.ReplaceAll(text, " ", "")); math.Abs(1000*d.Seconds()-ms) < 0.02*ms {
			return
		}
	}
	t.Errorf("%s is %v in the summary, but its chart says: %s", id, ms, alt)
}

// checkThresholdsAround requires thresholds to place a metric within 5% of a value.
func checkThresholdsAround(t *testing.T, id metric.ID, x float64, trial analysis.Summary) {
	for bound, want := range map[float64]threshold.Status{0.95 * x: threshold.Pass, 1.05 * x: threshold.Fail} {
		text := fmt.Sprintf("%s > %.4f", id, bound)
		switch unit := id.Metric().Unit; {
		case unit == metric.Ratio && bound >= 1:
			continue
		case unit == metric.Ratio:
			text = fmt.Sprintf("%s > %.4f%%", id, 100*bound)
		case unit == metric.Milliseconds:
			text += "ms"
		}
		if got := statusOfThreshold(t, text, trial); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}

func TestCompareAcceptsEveryMetric(t *testing.T) {
	trials := []analysis.Summary{mixedTrial(time.Second)}
	var chosen compare.Chosen
	for _, listed := range threshold.Metrics() {
		m, err := compare.FindMetric(metric.ID(listed.ID).Short())
		if err != nil {
			t.Fatal(err)
		}
		chosen = chosen.With(m)
	}
	rows := comparedRows(t, chosen, trials)
	if !near(rows[metric.NewLeader], 50) || !near(rows[metric.ErrorRate], 0.1) {
		t.Errorf("got %v, want a new leader after 50 ms and 10%% errors", rows)
	}
	whole, _ := compare.FindMetric("latency_p99")
	if comparedRows(t, compare.Usual(), trials)[metric.LatencyP99] != 0 || comparedRows(t, compare.Usual().With(whole), trials)[metric.LatencyP99] == 0 {
		t.Error("with faults, the latency of whole trials must be tested on request only")
	}
}
