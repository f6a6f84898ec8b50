package analysis

import (
	"fmt"
	"slices"
	"time"

	"nines/internal/base/humanize"
	"nines/results"
)

// GateInterrupted names the validity check that warns about an interrupted trial.
const GateInterrupted = "interrupted"

// Interrupted describes when a trial was interrupted and how many faults did not run. It lists at most
// the given number of those faults. It returns "" if the trial was not interrupted.
func Interrupted(f *results.Facts, most int) string {
	if f.Interrupted == nil {
		return ""
	}
	if why := f.Interrupted.Why; why != "" {
		return fmt.Sprintf("stopped after %v, because %s", f.Duration.Round(100*time.Millisecond), why)
	}
	text := fmt.Sprintf("interrupted after %v of %v", f.Duration.Round(100*time.Millisecond), f.Interrupted.Planned)
	var kinds []string
	for _, m := range f.Interrupted.Missed {
		if !slices.Contains(kinds, m) {
			kinds = append(kinds, m)
		}
	}
	if kinds == nil {
		return text
	}
	return fmt.Sprintf("%s; %s did not take place: %s", text, humanize.Count(len(f.Interrupted.Missed), "fault"), humanize.Some(kinds, most))
}

// interrupted warns that the results cover less than the planned period. A fault that was still active
// has not shown its full effect, so its metrics become lower bounds.
func (t *trial) interrupted(s *Summary) (g Gate, ok bool) {
	text := Interrupted(&t.Facts, manyFaults)
	if text == "" {
		return Gate{}, false
	}
	for k, f := range t.faults {
		if f.HealFrom < t.end {
			continue
		}
		s.Episodes[f.index].censor()
		if k+1 < len(s.Tolerance) { // entry 0 is the period before the faults
			v := &s.Tolerance[k+1]
			v.Unjudged, v.From, v.To = "the trial was interrupted before the fault was over", MS(nan), MS(nan)
		}
	}
	return warning(GateInterrupted, false, "The trial was "+fullStop(text), "The results cover only that time. Run the trial again for the rest."), true
}

// censor marks all metrics of an episode as lower bounds. An episode with no outage so far gets no
// ending.
func (e *Episode) censor() {
	out, windows := []*Stretches{&e.Out, &e.OutSLO, &e.OutReads, &e.OutWrites}, []*Window{&e.Heal}
	if e.OutApplication != nil {
		out = append(out, e.OutApplication)
	}
	for i := range e.ByNode {
		out, windows = append(out, &e.ByNode[i].Out), append(windows, &e.ByNode[i].Heal)
	}
	for i := range e.ByKind {
		out, windows = append(out, &e.ByKind[i].OutSLO), append(windows, &e.ByKind[i].Heal)
	}
	for _, x := range out {
		x.Censored = true
	}
	for _, w := range windows {
		w.Gap.Censored, w.SLO.Censored = true, true
	}
	if f := e.Failover; f != nil && f.Write.After == 0 {
		f.Write.Censored = true
	}
	if e.Outcome.Ending == Unharmed {
		e.Outcome.Ending, e.Outcome.After = "", MS(nan)
	}
}
