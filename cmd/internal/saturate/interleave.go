package saturate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"nines/analysis"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/humanize"
	"nines/results"
)

// baselineEvery is the number of rounds for each trial of the baseline, which is not ranked.
const baselineEvery = 4

// An interleaving runs the searches of several systems by turns, so that drift in the machine's speed affects all
// alike. The systems may record in different results directories. An error ends only the searches of its own
// directory, unless it is an interrupt or a full disk.
type interleaving struct {
	searches   []*Search
	roundsLeft int // an estimate of the trials, for the progress display
}

// Interleave measures until every search is finished or has an error.
func Interleave(ctx context.Context, show *console.Display, searches ...*Search) {
	defer console.AnnounceInterrupt(ctx, show)()
	v := &interleaving{searches: searches}
	if n := len(slices.DeleteFunc(v.systems(), (*systemSearch).isModeled)); n > 1 {
		v.roundsLeft = n * rounds.Usual
	}
	v.search(ctx, saturation.Sessions)
	v.compare(ctx)
	v.repeatPeaks(ctx)
	v.roundsLeft = 0
	v.search(ctx, saturation.Rate)
}

// systems returns the systems whose search has no error.
func (v *interleaving) systems() (all []*systemSearch) {
	for _, h := range v.searches {
		if h.err == nil {
			all = append(all, h.Systems...)
		}
	}
	return all
}

func (v *interleaving) trials() (all []analysis.Summary) {
	for _, h := range v.searches {
		all = append(all, h.all...)
	}
	return all
}

// search runs either the closed-loop or the open-loop trials of every system's search.
func (v *interleaving) search(ctx context.Context, variable string) {
	for turn, busy := 1, true; busy; turn++ {
		busy = false
		for _, s := range rounds.Order(v.systems(), turn) {
			if point, more := s.Found.Next(s.in.params, s.took); more && point.Name == variable {
				busy = true
				v.measure(ctx, s, point)
			}
		}
	}
}

// compare runs the rounds.
func (v *interleaving) compare(ctx context.Context) {
	sessions := commonSessions(v.compared())
	if sessions == 0 {
		return
	}
	point := results.Variable{Name: rounds.Variable, Value: strconv.Itoa(sessions)}
	for round := 1; v.needsRound(round); round++ {
		order := rounds.Order(v.compared(), round)
		for _, s := range order {
			v.roundsLeft = max(1, v.roundsLeft)
			v.measure(ctx, s, point)
			v.roundsLeft--
		}
		if round%baselineEvery == 1 {
			v.measureBaseline(ctx, results.Variable{Name: rounds.BaselineVariable, Value: point.Value})
		}
	}
}

// repeatPeaks measures a peak again if it alone keeps a system from being ranked as slower, so that no single trial
// decides a tie.
func (v *interleaving) repeatPeaks(ctx context.Context) {
	c := rounds.OfSearch(v.trials())
	if c == nil {
		return
	}
	for _, s := range v.compared() {
		tiesAtPeak := func(y rounds.System) bool { return y.Name == s.Found.Name && len(y.TiesAtPeak) > 0 }
		if !slices.ContainsFunc(c.Systems, tiesAtPeak) {
			continue
		}
		pair := []int{s.Found.PeakAt, c.Sessions}
		v.roundsLeft = len(pair) * rounds.PeakRepeats
		for repeat := 1; repeat <= rounds.PeakRepeats; repeat++ {
			for _, sessions := range rounds.Order(pair, repeat) {
				v.measure(ctx, s, results.Variable{Name: rounds.PeakVariable, Value: strconv.Itoa(sessions)})
				v.roundsLeft--
			}
		}
	}
}

// compared returns the systems that take part in the rounds.
func (v *interleaving) compared() []*systemSearch {
	return slices.DeleteFunc(v.systems(), func(s *systemSearch) bool {
		// A closed loop cannot keep to --max-rate, with which a user protects an existing cluster.
		tooFast := s.host.Shared && s.Found.Peak > s.in.params.MaxRate
		return tooFast || s.isModeled() || s.Found.Knee.State == saturation.Void || !(s.Found.Peak > 0)
	})
}

// isModeled reports whether the search runs in virtual time. It then needs no rounds, which cancel the noise of a machine.
func (s *systemSearch) isModeled() bool { return s.in.scenario.Time == scenario.Virtual }

// commonSessions returns the number of sessions at which the system that is furthest from its peak is closest to
// it, or 0. If each system had its own number, noise could give two equal systems different loads in every round.
func commonSessions(systems []*systemSearch) (sessions int) {
	if len(systems) == 0 {
		return 0
	}
	best := -1.0
	for _, candidate := range systems[0].Found.Closed {
		worst := 1.0
		for _, s := range systems {
			worst = min(worst, s.throughputAt(candidate.Sessions)/s.Found.Peak)
		}
		if worst > best {
			best = worst
			sessions = candidate.Sessions
		}
	}
	return sessions
}

// throughputAt returns 0 if the system completed no trial with that number of sessions.
func (s *systemSearch) throughputAt(sessions int) float64 {
	for _, c := range s.Found.Closed {
		if c.Sessions == sessions && c.Failure == "" {
			return c.Throughput
		}
	}
	return 0
}

// needsRound reports whether a round should run.
func (v *interleaving) needsRound(round int) bool {
	systems := v.compared()
	if round == 1 || len(systems) < 2 { // one system has only a cost to measure
		return round == 1
	}
	var needed, limit time.Duration
	for _, s := range systems {
		for _, d := range s.took {
			needed += d
		}
		needed += 2 * s.took[len(s.took)-1]
		limit += s.in.params.TimeLimit
	}
	return rounds.OfSearch(v.trials()).NeedsRound(needed.Seconds() / limit.Seconds())
}

// measureBaseline runs the baseline in the directory of the first in-process system, unless it is among the
// systems. It would say nothing about a real server, which has another client and another storage engine.
func (v *interleaving) measureBaseline(ctx context.Context, point results.Variable) {
	systems := v.compared()
	i := slices.IndexFunc(systems, func(s *systemSearch) bool { return s.host.Virtual })
	if i < 0 || slices.ContainsFunc(systems, func(s *systemSearch) bool { return s.adapter == rounds.BaselineSystem }) {
		return
	}
	h := systems[i].in
	if _, err := resultdir.AddedTrial(h.Run.Manifest().Scenario, h.entry(rounds.BaselineSystem, point)); err != nil {
		h.show.LineOnce("There is no baseline, because %s cannot run this scenario: %v", rounds.BaselineSystem, err)
		return
	}
	v.roundsLeft++
	baseline := &systemSearch{in: h, Found: saturation.New(rounds.BaselineSystem)}
	v.measure(ctx, baseline, point)
	systems[i].took = append(baseline.took, systems[i].took...) // it counts towards that system's time limit
	v.roundsLeft--
}

// measure runs one trial, unless its search has ended with an error.
func (v *interleaving) measure(ctx context.Context, s *systemSearch, point results.Variable) {
	h := s.in
	switch {
	case h.err != nil:
		return
	case ctx.Err() != nil:
		h.err = fmt.Errorf("%w after %s", exit.ErrInterrupted, humanize.Count(len(h.all), "trial"))
	default:
		h.err = s.measure(ctx, point, v.position())
	}
	if errors.Is(h.err, exit.ErrInterrupted) || exit.IsUnwritable(h.err) {
		for _, other := range v.systems() {
			other.in.err = h.err
		}
	}
}

// position estimates how many trials and how much time the searches still need.
func (v *interleaving) position() console.Position {
	done := len(v.trials())
	p := console.Position{Index: done + 1, Total: done + v.roundsLeft}
	systems := v.systems()
	for _, s := range systems {
		left := s.Found.Left(s.in.params, s.took)
		p.Total += left
		if len(s.took) > 0 {
			p.Remaining += time.Duration(left+v.roundsLeft/len(systems)) * s.took[len(s.took)-1]
		}
	}
	return p
}
