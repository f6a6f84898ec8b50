package console

import (
	"fmt"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/bench/watch"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/results"
)

// A TrialProgress shows the progress of one trial on a [Display]. The caller closes it.
type TrialProgress struct {
	Display  *Display
	bar      *mpb.Bar // nil if the output cannot show bars
	Title    string   // identifies the trial
	warmup   time.Duration
	total    time.Duration // warm-up and measured period
	episodes int           // number of episodes in the schedule, or 0
	Position Position
	began    time.Time

	mu     sync.Mutex
	text   string // the current status, which the bar's goroutine reads
	formed bool   // the cluster has formed and has been preloaded
}

// Begin announces a trial.
func (d *Display) Begin(at Position, p setup.Trial) *TrialProgress {
	s := p.Scenario
	g := &TrialProgress{Display: d, Title: fmt.Sprintf("[%d/%d] %s", at.Index, at.Total, p.Label), warmup: s.Warmup, total: s.Warmup + s.Duration, Position: at, began: time.Now()}
	if s.Repeat > 1 {
		g.Title += fmt.Sprintf(" #%d", p.Repeat)
	}
	if p.Part > 1 {
		g.Title += fmt.Sprintf(" part %d", p.Part)
	}
	if e := chaos.EpisodesOf(s.Faults); e != nil {
		g.episodes = e.Episodes
	}
	g.set("starting")
	d.Metrics.Begin(watch.Run{Trials: at.Total, Trial: at.Index}, watch.Trial{Name: p.Name, System: p.Label, Phase: string(trial.Starting)})
	d.Live.begin(p)
	if d.bars == nil {
		d.resetProgress()
		d.Line("%s: starts%s", g.Title, g.remaining())
		return g
	}
	// The name of the trial goes before the end of its status.
	head := func(decor.Statistics) string {
		const shortestStatus = len("100 of 100 s")
		left := g.remaining()
		return ellipsis(g.Title, d.textWidth()-shortestStatus-len(left)) + left
	}
	status := func(s decor.Statistics) string {
		return ellipsis(humanize.Printable(g.get()), d.textWidth()-utf8.RuneCountInString(head(s)))
	}
	g.bar = d.bars.AddBar(int64(g.total), mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Any(head)),
		mpb.AppendDecorators(decor.Any(status)),
	)
	return g
}

// remaining formats the estimated time until the run ends. It is empty for a run of one trial, whose
// progress already shows that.
func (g *TrialProgress) remaining() string {
	switch {
	case g.Display.Overall != nil:
		return g.Display.TimeLeft()
	case g.Position.Total < 2:
		return ""
	}
	return describeLeft(About(g.Position.Remaining - time.Since(g.began)))
}

// ellipsis truncates text to width characters.
func ellipsis(text string, width int) string {
	if utf8.RuneCountInString(text) <= width {
		return text
	}
	return string([]rune(text)[:max(0, width-1)]) + "…"
}

func (g *TrialProgress) set(text string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.text = text
}

func (g *TrialProgress) get() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.text
}

// Starting reports whether the trial has yet to begin its warm-up.
func (g *TrialProgress) Starting() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.formed
}

// Update shows a status message of the trial.
func (g *TrialProgress) Update(m TrialStatus) {
	if m.Line != "" {
		g.Display.Line("%s", m.Line)
	}
	if g.Position.Shared {
		m.Counts.P99 = 0 // the latency of a shared trial is not reported
	}
	g.mu.Lock()
	g.text, g.formed = describeProgress(m, g.total-g.warmup, g.episodes), m.Phase != trial.Starting && m.Phase != trial.Preloading
	g.mu.Unlock()
	g.Display.Metrics.Update(string(m.Phase), m.At, m.Episode, m.View)
	g.Display.Live.update(m, g.Title+": "+g.get())
	if g.bar == nil {
		if g.Display.bars == nil {
			g.Display.Progress(g.Title+": "+g.get(), g.remaining())
		}
		return
	}
	at := int64(m.At + g.warmup)
	if m.Episode > 0 { // the length of episodes is not known in advance
		at = int64(g.total) * int64(m.Episode-1) / int64(g.episodes)
	}
	if m.At != 0 {
		g.bar.SetCurrent(min(max(0, at), int64(g.total)-1)) // leave the last step for the analysis
	}
}

// Analysing shows that the trial has ended and is being analysed.
func (g *TrialProgress) Analysing() {
	g.set("analysing")
	g.Display.Metrics.End("analysing")
}

// End replaces the bar by a line with the trial's outcome.
func (g *TrialProgress) End(s *analysis.Summary) {
	g.Close()
	g.Display.Live.end(s)
	g.Display.Line("%s: %s", g.Title, describeOutcome(s))
}

// Close removes the bar. It is idempotent.
func (g *TrialProgress) Close() {
	if g.bar != nil {
		g.bar.Abort(true)
		g.bar.Wait()
		g.bar = nil
	}
}

// describeProgress formats the status of a trial with the given duration and number of episodes.
func describeProgress(m TrialStatus, duration time.Duration, episodes int) string {
	if m.Phase != trial.Measuring {
		return string(m.Phase)
	}
	at := fmt.Sprintf("%.0f of %.0f s", m.At.Seconds(), duration.Seconds())
	switch {
	case m.At <= 0:
		at = "warm-up"
	case m.At > duration:
		at = "last responses"
	case m.Episode > 0:
		at = fmt.Sprintf("episode %d of %d, %.0f s", m.Episode, episodes, m.At.Seconds())
	}
	text := fmt.Sprintf("%s, %d ok", at, m.Counts.OK)
	if bad := m.Counts.Failed + m.Counts.Dropped; bad > 0 {
		text += fmt.Sprintf(", %d failed", bad)
	}
	if p := m.Counts.P99; p > 0 {
		text += ", p99 " + humanize.Millis(float64(p)/float64(time.Millisecond))
	}
	return text
}

// describeOutcome summarizes a finished trial in one line.
func describeOutcome(s *analysis.Summary) string {
	if s.Facts.Failure != "" {
		return "FAILED: " + s.Facts.Failure
	}
	if e := s.Facts.Expect; e != "" {
		text := fmt.Sprintf("verdict %s, as expected", s.Verdict)
		if e != string(s.Verdict) {
			text = fmt.Sprintf("verdict %s, EXPECTED %s", s.Verdict, e)
		}
		return text
	}
	var text strings.Builder
	fmt.Fprintf(&text, "verdict %s, %.0f op/s", s.Verdict, s.Throughput)
	if p50 := float64(s.Response.P50); s.Facts.Shared == nil && p50 < float64(s.Facts.Abandon)/float64(time.Millisecond) { // false for NaN too
		text.WriteString(", p50 " + humanize.Millis(p50))
	}
	if s.Gaps.Measured {
		text.WriteString(", " + describeOutages(&s.Gaps, "full"))
	}
	for _, k := range s.ByKind { // a system that serves local reads has no full outage without its leader
		if k.Gaps.Total-s.Gaps.Total > k.Gaps.Threshold {
			text.WriteString(", " + describeOutages(&k.Gaps, k.Kind))
		}
	}
	return text.String() + failedChecks(s)
}

func describeOutages(o *analysis.Outages, kind string) string {
	text := humanize.Count(o.Count, kind+" outage")
	if o.Count > 0 {
		text += " (longest " + humanize.Millis(float64(o.Max)) + ")"
	}
	return text
}

// failedChecks names the validity checks that a trial failed, as a suffix for a line, or returns "".
func failedChecks(s *analysis.Summary) string {
	var failed []string
	for _, g := range s.Gates {
		if !g.Pass {
			failed = append(failed, g.Name)
		}
	}
	if len(failed) == 0 || s.Facts.Regression != nil {
		return ""
	}
	return "; NOT VALID: " + results.CheckFlaws(failed)
}

// A Position is the place of a trial in its run.
type Position struct {
	Index, Total int           // Index is 1-based
	Remaining    time.Duration // estimated time from the trial's start to the end of the run; 0 if unknown
	Only         bool          // the run has no other trial, so an interrupted trial keeps its partial result
	Shared       bool          // other trials may run at the same time
}

// Stuck says why the virtual time of a trial has stopped.
type Stuck struct {
	Summary       string `json:"summary"`
	NeedsRealTime bool   `json:"needs_real_time,omitempty"` // the system holds a mutex while it waits
}

// TrialStatus is a progress message from the process of a trial.
type TrialStatus struct {
	Phase   trial.Phase       `json:"phase"`
	At      time.Duration     `json:"at_ns"` // relative to the start of the measured period; 0 until that is known
	Counts  bench.ProgressNow `json:"counts"`
	Episode int               `json:"episode,omitempty"` // the current episode, 1-based, if the schedule has episodes
	Dir     string            `json:"dir,omitempty"`     // holds the trial's files until it is complete
	Stop    string            `json:"stop,omitempty"`    // an error that stops the whole run
	Line    string            `json:"line,omitempty"`    // a line to print, such as the start of an outage
	Stuck   *Stuck            `json:"stuck,omitempty"`   // virtual time has stopped, and the process ends
	View    *watch.View       `json:"view,omitempty"`    // only for --live and --metrics

	// Only for nines check.
	Output     string `json:"output,omitempty"` // text to print
	FailedStep string `json:"failed_step,omitempty"`
}
