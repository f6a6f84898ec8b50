package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/internal/say"
)

// A trialView is one trial over time.
type trialView struct {
	ID, System, Tint string
	Trial            string // as charts call it
	Title, Says      string
	Class            string   // good, doubt or bad
	Worst            *stretch // when it was
	Bands            []plot.TrackBand
	Tracks           []plot.Track
}

// A stretch of time, in seconds.
type stretch struct{ From, To float64 }

// A trialGroup is those of a system that are folded.
type trialGroup struct {
	System, Tint, Says string
	Shown              bool // there are others, which are not folded
	Trials             []trialView
}

// overTime has the typical trial of each system, and the others folded. Where there are
// many cells of a matrix, all are folded.
func overTime(summaries []analysis.Summary, rows []total, steps []plot.Step) (open []trialView, folded []trialGroup) {
	scales := plot.SharedScales(summaries)
	n := 0
	view := func(r *total, t *analysis.Summary) trialView {
		n++
		return viewOf(t, n, r.Tint(), steps, scales)
	}
	few := len(rows) <= plot.ManySystems
	for i := range rows {
		r := &rows[i]
		var typical *analysis.Summary
		if few {
			typical = r.Typical()
			open = append(open, view(r, typical))
		}
		base := oneLine(plot.BaseName(r.Trials[0]))
		at := slices.IndexFunc(folded, func(g trialGroup) bool { return g.System == base })
		for _, t := range r.Trials {
			if t == typical {
				continue
			}
			if at < 0 {
				at = len(folded)
				folded = append(folded, trialGroup{System: base, Tint: r.Tint(), Shown: few})
			}
			folded[at].Trials = append(folded[at].Trials, view(r, t))
		}
	}
	for i := range folded {
		folded[i].Says = folded[i].sums(summaries)
	}
	return open, folded
}

func viewOf(t *analysis.Summary, n int, tint string, steps []plot.Step, scales plot.Scales) trialView {
	return trialView{ID: fmt.Sprintf("trial-%d", n), System: oneLine(plot.BaseName(t)), Tint: tint, Trial: oneLine(t.Facts.Trial), Title: trialName(t), Says: worstOf(t, steps), Class: classOf(t), Worst: worstStretch(t),
		Bands: plot.TrackBands(t, steps, scales), Tracks: plot.Tracks(t, steps, scales)}
}

func classOf(t *analysis.Summary) string {
	switch plot.MarkOf(t) {
	case plot.MarkIllegal:
		return "bad"
	case plot.MarkInvalid, plot.MarkUnverified:
		return "doubt"
	}
	return "good"
}

// sums says in a line whether the trials of a group are worth opening.
func (g *trialGroup) sums(summaries []analysis.Summary) string {
	wrongly, most, whose := 0, math.Inf(-1), ""
	for _, v := range g.Trials {
		if v.Class != "good" {
			wrongly++
		}
	}
	for i := range summaries {
		s := &summaries[i]
		if s.Gaps.Measured && float64(s.Gaps.Max) > most && slices.ContainsFunc(g.Trials, func(v trialView) bool { return v.Title == trialName(s) }) {
			most, whose = float64(s.Gaps.Max), trialName(s)
		}
	}
	noun := "trial"
	if g.Shown {
		noun = "more trial"
	}
	text := say.Count(len(g.Trials), noun) + " of " + g.System + ": "
	if wrongly == 0 {
		text += "all correct and valid"
	} else {
		text += fmt.Sprintf("%d not correct or not valid", wrongly)
	}
	switch {
	case most < 0:
	case most == 0:
		text += "; never out"
	default:
		text += "; the longest outage, " + plot.Time(analysis.MS(most)) + ", is in " + whose
	}
	return text + "."
}

// worstGap is the longest time in which nobody was served, of a trial that has some.
func worstGap(t *analysis.Summary) analysis.Outage {
	return slices.MaxFunc(t.Gaps.List, func(a, b analysis.Outage) int { return cmp.Compare(a.Length, b.Length) })
}

func worstStretch(t *analysis.Summary) *stretch {
	if len(t.Gaps.List) == 0 {
		return nil
	}
	w := worstGap(t)
	return &stretch{float64(w.Start) / 1000, float64(w.Start+w.Length) / 1000}
}

// worstOf says what is to be known of a trial, and when its worst instant was.
func worstOf(t *analysis.Summary, steps []plot.Step) string {
	if f := oneLine(t.Facts.Failure); f != "" {
		return "It ended early: " + f + "."
	}
	var says []string
	if t.Verdict == analysis.VerdictIllegal || t.Verdict == analysis.VerdictUnknown {
		says = append(says, "Its history is "+string(t.Verdict)+": "+strings.Join(checksOf(t, t.Verdict), ", ")+".")
	}
	if failed := besides(t); !t.Valid && len(failed) > 0 {
		says = append(says, "Not valid: "+say.Some(failed, 3)+".")
	}
	if !t.Gaps.Measured {
		return strings.Join(append(says, "No probes asked whether anybody was served."), " ")
	}
	if len(t.Gaps.List) == 0 {
		return strings.Join(append(says, "Somebody was served at all times."), " ")
	}
	worst := worstGap(t)
	text := fmt.Sprintf("Worst: nobody was served for %s, from %s on", plot.Time(worst.Length), plot.Time(worst.Start))
	if worst.Censored {
		text += " to the end"
	}
	for _, e := range t.Episodes {
		if e.NA != "" || worst.Start+worst.Length < e.Start || worst.Start > e.Until {
			continue
		}
		text += ", under " + oneLine(e.Fault)
		if len(e.Nodes) > 0 {
			text += " of " + oneLine(strings.Join(e.Nodes, ", "))
		}
		if d := float64(e.Detect); finite(d) {
			text += "; a new leader after " + plot.Time(e.Detect)
		}
		break
	}
	return strings.Join(append(says, text+"."), " ")
}
