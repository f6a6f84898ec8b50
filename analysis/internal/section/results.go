package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/humanize"
	"nines/results"
)

// results returns the table of how fast and how correct each system was, and unless it [schedulesFaults], how available. If
// short is set, it truncates the table and notes the omission. errorsFollow means that the table of transactions
// comes next, if the run has any, and stands in for the error rate.
func (r *Report) results(short, errorsFollow bool) []Table {
	run := r.Run
	if len(run.Trials) == 0 || run.Untimed() {
		return nil
	}
	systems := run.Systems
	if short {
		systems = systems[:min(len(systems), summarySystems)]
	}
	speed, up := speedOf(run, systems), availabilityOf(run)
	shown := []metric.ID{speed.throughput}
	failed := slices.ContainsFunc(systems, func(s *view.System) bool { return s.Value(speed.errors.Metric()).Estimate > 0 })
	inNextTable := errorsFollow && anyMeasured(systems, metric.AbortRate)
	if failed && !inNextTable {
		shown = append(shown, speed.errors) // latency means little without it
	}
	shown = append(shown, speed.latencies...)

	t := Table{Title: resultsTitle(run), Keys: 1, Inline: true, Columns: []Column{nameColumn("system")}}
	t.addColumns(EstimateOnly, metrics(shown...))
	availability := !schedulesFaults(run)
	if availability {
		t.Columns = append(t.Columns, up.column, metricColumn(goodRequests()).headed("success ratio ≤"+deadlineOf(run)))
	}
	t.Columns = append(t.Columns, nameColumn("consistency").defined(Consistency.Term()))
	for _, s := range run.Systems {
		row := append([]Cell{systemCell(s)}, speedCells(run, s, shown)...)
		if availability {
			row = append(row, up.cell(s), value(s.Value(goodRequests())))
		}
		t.add(append(row, consistencyCell(s))...)
	}
	if short {
		t.keepFirst(summarySystems)
	}
	if r.Search == nil { // the load of a search is its result
		t.noteLoad(run, systems)
	}
	t.define(speed.definition)
	if view.CountTrials(run.Trials) > len(run.Systems) {
		t.define("Throughput is the median over trials.")
	}
	if availability {
		t.noteAvailability(run, systems, up)
	}
	t.noteBest(run)
	t = t.pruned()
	if len(values([]Table{t})) == 0 { // no trial got as far as its load
		return nil
	}
	if short && len(run.Systems) == 1 {
		t.drop(0)
	}
	return []Table{t}
}

// schedulesFaults reports whether nines chose when the faults began and ended. The availability then says more about
// that schedule than about the system.
func schedulesFaults(run *view.Run) bool {
	return len(run.Faults) > 0 && run.EveryKind(results.TrialKind.HasScenario)
}

// resultsTitle says which period the speed is of, and what the availability describes.
func resultsTitle(run *view.Run) string {
	whole := "run, without injected faults"
	switch {
	case schedulesFaults(run) && run.HasBaseline():
		return "Speed before the first fault"
	case schedulesFaults(run):
		return "Speed over this whole run, including faults"
	case run.AnyKind(results.TrialKind.IsImported):
		whole = "recording"
	case run.AnyKind(results.TrialKind.IsWatch):
		whole = "watch"
	}
	if run.HasBaseline() {
		return "Speed before the first fault, and availability over this whole " + whole
	}
	return "Speed and availability over this whole " + whole
}

// speedMetrics are the metrics of the period whose speed a summary shows.
type speedMetrics struct {
	period                       string // as a title
	requests, throughput, errors metric.ID
	latencies                    []metric.ID
	definition                   string
}

// speedOf chooses the time before the first fault if the run has one, and otherwise whole trials. It adds
// the highest latency if some system has too few requests for a p99.
func speedOf(run *view.Run, systems []*view.System) speedMetrics {
	m := speedMetrics{period: "Requests", requests: metric.Requests, throughput: metric.Throughput, errors: metric.ErrorRate,
		latencies: []metric.ID{metric.LatencyP50, metric.LatencyP99}}
	highest := metric.LatencyMax
	if run.HasBaseline() {
		m = speedMetrics{period: "Before the first fault", requests: metric.BaselineRequests, throughput: metric.BaselineThroughput,
			errors: metric.BaselineErrorRate, latencies: []metric.ID{metric.BaselineP50, metric.BaselineP99}}
		highest = metric.BaselineMax
	}
	trials, sparse := 0, false
	for _, s := range systems {
		p99, most := s.Value(m.latencies[1].Metric()), s.Value(highest.Metric())
		trials = max(trials, p99.N, most.N)
		sparse = sparse || !p99.Present() && most.Present()
	}
	m.definition = "Latency counts successful requests only."
	if trials > 1 {
		m.definition = "Latency counts successful requests only, and is the median over trials."
	}
	if sparse {
		m.latencies = append(m.latencies, highest)
		m.definition += fmt.Sprintf(" A p99 needs %d per trial.", stats.SampleSizeFor(0.99, view.Level))
	}
	return m
}

func speedCells(run *view.Run, s *view.System, ids []metric.ID) (cells []Cell) {
	for _, id := range ids {
		c := value(s.Value(id.Metric()))
		c.Best = run.Wins(s, id, view.Fault{})
		cells = append(cells, c)
	}
	return cells
}

// latencyOverview adds the number of requests and the confidence intervals to the speed in [Report.results].
func latencyOverview(run *view.Run, systems []*view.System) Table {
	if run.Untimed() {
		return Table{}
	}
	speed := speedOf(run, systems)
	shown := []metric.ID{speed.requests, speed.errors}
	if slices.Contains(run.SpeedMetrics(), speed.throughput) {
		shown = append(shown, speed.throughput)
	}
	shown = append(shown, speed.latencies...)
	t := Table{Title: speed.period, Keys: 1, Inline: true, Columns: []Column{nameColumn("system")}}
	t.addColumns(Interval, metrics(shown...))
	for _, s := range systems {
		t.add(append([]Cell{systemCell(s)}, speedCells(run, s, shown)...)...)
	}
	t.define(speed.definition)
	t.noteBest(run)
	return t.pruned()
}

// consistencyCell is a system's verdict. It says instead what was seen of a property that is not guaranteed, if a pass
// would hide that, or if nothing else was checked.
func consistencyCell(s *view.System) Cell {
	c, properties := verdictCell(s.Verdict()), s.Properties()
	switch {
	case c.Severity != view.Info:
	case len(provenLoss(s)) > 0:
		return Cell{Text: "data loss", Severity: view.Warning}
	case slices.ContainsFunc(properties, func(p view.Property) bool { return p.Anomalous > 0 }):
		return Cell{Text: "anomalies", Severity: view.Warning}
	case s.Verdict() == analysis.VerdictNA && slices.ContainsFunc(properties, func(p view.Property) bool { return p.Clean > 0 }):
		return text("held")
	}
	return c
}

// keptUp is the fraction of the offered load from which throughput is said to equal it.
const keptUp = 0.99

// noteLoad marks each throughput that fell short of the offered load, and warns that the others are no maximum. In a
// closed loop the system sets the rate, and an imported history does not record what was offered.
func (t *Table) noteLoad(run *view.Run, systems []*view.System) {
	var equal []string
	behind := 0
	for i, s := range systems {
		done, due := run.Completed(s)
		switch f := s.Facts(); {
		case f.Arrivals == "closed" && f.CPUModel != nil:
			t.note("Throughput follows from the modeled costs of CPU time.")
		case f.Arrivals == "closed" && f.Virtual:
			t.note("Throughput in virtual time is simulated, and does not show capacity.")
		case f.Arrivals == "closed" || results.KindOf(f).IsImported() || due == 0:
		case done+1 >= keptUp*due: // one request may be in flight when the period ends
			equal = append(equal, s.Name)
		default:
			behind++
			t.Rows[i][t.Keys].Detail = new(view.Exact(metric.Ratio, done/due))
			t.note("A percentage after a throughput is the part of the load that was served.")
		}
	}
	who := humanize.All(equal)
	switch {
	case len(equal) == 0:
		return
	case len(run.Systems) == 1:
		who = "The system"
	case len(equal) == len(run.Systems):
		who = "Every system"
	case len(equal) == len(systems):
		who = "These systems"
	case len(equal) > 1 && len(equal)+behind == len(systems):
		who = "The others"
	}
	say := t.note
	if schedulesFaults(run) { // speed is not the question
		say = t.define
	}
	// Saturating a service that has other users would harm them, and free CPU time has no maximum.
	if run.External() || run.Any(func(f *results.Facts) bool { return f.Virtual && f.CPUModel == nil }) {
		say(who + " kept up with the load, so this throughput is not a maximum.")
		return
	}
	say(who + " kept up with the load. For maximum throughput, run nines saturate.")
}
