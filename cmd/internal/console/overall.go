package console

import (
	"io"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"nines/internal/humanize"
)

// Overall is the progress of a command that has several stages, such as runs. On a terminal it is a bar below those of
// the trials. A nil Overall ignores Stage and Advance.
type Overall struct {
	began time.Time
	plan  Estimate
	bar   *mpb.Bar // nil if the output cannot show bars

	mu         sync.Mutex
	title      string
	stageBegan time.Time
	stageEnds  time.Time     // the current estimate
	expected   time.Duration // the planned length of the stage
	done       time.Duration // the planned length of its completed work
	later      time.Duration // the planned length of the following stages
}

// BeginOverall shows the progress of a command that is planned to take total, until the display is closed.
func (d *Display) BeginOverall(total Estimate) {
	o := &Overall{began: time.Now(), plan: total, later: total.Usual}
	d.Overall = o
	if d.bars == nil {
		return
	}
	style := mpb.BarStyle().Build()
	byTime := mpb.BarFillerFunc(func(w io.Writer, s decor.Statistics) error {
		s.Current = int64(time.Since(o.began))
		s.Total = s.Current + int64(o.Left().Usual)
		return style.Fill(w, s)
	})
	head := func(decor.Statistics) string {
		left := describeLeft(o.Left())
		o.mu.Lock()
		defer o.mu.Unlock()
		return ellipsis(humanize.Printable(o.title), d.textWidth()-len(left)) + left
	}
	const belowTrials = 1 << 30
	// Add fails only if the display is closed, and progress is then printed as lines.
	o.bar, _ = d.bars.Add(0, byTime, mpb.BarPriority(belowTrials), mpb.PrependDecorators(decor.Any(head)))
}

// Extend adds a stage that was not planned to the total.
func (o *Overall) Extend(by time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.later += by
}

// Stage begins the next stage, whose expected length is a part of the total.
func (o *Overall) Stage(title string, expected time.Duration) {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.title = title
	o.stageBegan = time.Now()
	o.stageEnds = o.stageBegan.Add(expected)
	o.expected = expected
	o.done = 0
	o.later = max(0, o.later-expected)
}

// Advance records completed work by its planned length, and scales the rest of the stage by the pace so far. Later
// stages keep their estimates, because a slow machine prolongs virtual time but not real time.
func (o *Overall) Advance(work time.Duration) {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.done += work
	// The first trials say little about the pace, so the plan counts as much as a twentieth of the stage.
	prior := max(1, o.expected/20)
	pace := float64(time.Since(o.stageBegan)+prior) / float64(o.done+prior)
	o.stageEnds = time.Now().Add(time.Duration(pace * float64(o.expected-o.done)))
}

// Left estimates the time until the command ends. Work whose pace has not been measured is as uncertain as the plan.
func (o *Overall) Left() Estimate {
	o.mu.Lock()
	defer o.mu.Unlock()
	measured, planned := max(0, time.Until(o.stageEnds)), o.later
	if o.done == 0 {
		measured, planned = 0, measured+planned
	}
	part := float64(planned) / float64(max(1, o.plan.Usual))
	with := func(whole time.Duration) time.Duration { return measured + time.Duration(part*float64(whole)) }
	return Estimate{with(o.plan.Least), measured + planned, with(o.plan.Most)}
}

// Status shows what the current stage is doing, for a stage that knows how much time it has left. It needs
// [Display.BeginOverall].
func (d *Display) Status(text string, left time.Duration) {
	o := d.Overall
	o.mu.Lock()
	o.title = text
	o.stageEnds = time.Now().Add(left)
	o.mu.Unlock()
	if o.bar == nil {
		d.Progress(text, describeLeft(o.Left()))
	}
}

// TimeLeft returns the end of a line that says how long the command will take. It is "" if a bar shows that.
func (d *Display) TimeLeft() string {
	if d.Overall == nil || d.Overall.bar != nil {
		return ""
	}
	return describeLeft(d.Overall.Left())
}

func describeLeft(left Estimate) string {
	if left.Usual < time.Second/2 {
		return ""
	}
	return ", " + left.String() + " left"
}

// An Estimate is how long some work will take.
type Estimate struct {
	Least time.Duration `json:"least_ns"`
	Usual time.Duration `json:"estimate_ns"`
	Most  time.Duration `json:"most_ns"`
}

// About returns an estimate that rests on a time limit, or on the pace so far.
func About(d time.Duration) Estimate { return Estimate{d, d, d} }

// IsRange reports whether the usual duration may be wrong by more than a factor of two.
func (e Estimate) IsRange() bool { return e.Least < e.Usual/2 || e.Most/2 > e.Usual }

// String returns text such as "about 40s" or "20s to 3m10s", without the digits that it cannot know.
func (e Estimate) String() string {
	if least, most := rounded(e.Least), rounded(e.Most); e.IsRange() && least != most {
		return least + " to " + most
	}
	return "about " + rounded(e.Usual)
}

func rounded(d time.Duration) string {
	precision := time.Second
	switch {
	case d > 10*time.Minute:
		precision = time.Minute
	case d > time.Minute:
		precision = 10 * time.Second
	}
	return humanize.Span(max(precision, d.Round(precision)))
}
