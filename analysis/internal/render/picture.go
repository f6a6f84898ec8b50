package render

import (
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/results"
)

// answerCharts returns the charts of a run that was made to answer one question, such as a sweep.
func answerCharts(r *section.Report) (charts []illustration) {
	all := r.Summaries
	if r.Search != nil {
		charts = illustrate([]plot.Chart{plot.Saturation(*r.Search)}, section.Knee, section.ResponseTime)
	}
	switch {
	case r.Run.Purpose == view.ToleranceMap:
		return illustrate(plot.Tolerance(all), section.FaultTolerance)
	case r.Run.Purpose != view.Measurement || len(all) == 0:
		return charts
	}
	return append(charts, illustrate(plot.Sweeps(all))...)
}

// addPictures puts the chart that fits the run on the first screen, and the other main charts below it.
func (p *page) addPictures(r *section.Report) {
	run, all := r.Run, r.Summaries
	charts := answerCharts(r)
	lines := chartLines
	if len(charts) > 0 {
		lines = sweepLines
	}
	// Without faults, nothing happens over time to a cluster that nines started.
	chartLeads := len(charts) > 0 || len(run.Faults) == 0 && !run.External()
	shared := run.Any(func(f *results.Facts) bool { return f.Shared != nil })
	if len(p.Trials) > 0 && !shared && !run.Untimed() {
		latency := append([]plot.Chart{plot.Percentiles(all)}, optional(plot.Histogram(all))...)
		charts = append(charts, illustrate(latency, section.ResponseTime)...)
	}
	switch {
	case p.First.HeatMap != nil || len(all) > 0 && run.Untimed():
	case chartLeads && len(charts) > 0:
		p.setFirstFigure(charts[0], lines)
		charts = charts[1:]
	default:
		p.First.Timeline = overviewOf(p.leadingTrials(), len(all))
	}
	for _, c := range charts {
		p.LeadFigures = append(p.LeadFigures, p.figure(c, plot.Wide))
	}
}

// leadingTrials returns the unfolded trials or, if all are folded, the first of each system.
func (p *page) leadingTrials() (trials []trialView) {
	if len(p.Trials) > 0 {
		return p.Trials
	}
	for _, g := range p.Groups {
		trials = append(trials, g.Trials[0])
	}
	return trials
}
