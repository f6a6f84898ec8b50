package report

import (
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"strings"

	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/analysis/project"
	"nines/analysis/scorecard"
	"nines/results"
)

// Scorecard computes the values of a scorecard from its steps, writes its files in dir, and prints its summary.
// For a slice of a scorecard, it only sets the verdicts.
func Scorecard(w io.Writer, dir string, c *scorecard.Card, v View) error {
	scores := view.Scores(c)
	c.Incomplete = c.Lacks()
	if !c.Slice.IsZero() {
		for i := range scores {
			c.Rows[i].Verdict, c.Rows[i].Expected = scores[i].Verdict, scores[i].ViolationExpected()
		}
		return nil
	}
	for i := range scores {
		fillRow(&c.Rows[i], &scores[i])
	}
	c.Comparisons = view.Comparisons(c)
	s := section.NewScorecard(c, scores)
	charts := plot.Scorecard(scores)
	command := (&results.Manifest{Command: c.Command}).CommandLine()
	page, err := render.ScorecardPage(s, charts, command)
	if err != nil {
		return fmt.Errorf("make the page of the scorecard: %w", err)
	}
	charts = append(charts, plot.ScorecardFaults(scores)...) // the page has these as tables
	err = errors.Join(
		results.WriteJSON(filepath.Join(dir, scorecard.File), c),
		writeScorecardCSV(dir, c, scores),
		writeMarkdown(filepath.Join(dir, scorecard.TablesFile), render.ScorecardMarkdown(s, command)),
		results.WriteBytes(filepath.Join(dir, scorecard.PageFile), page),
		writeCharts(dir, charts),
	)
	if err != nil {
		return err
	}
	return v.printScorecard(w, s)
}

// scorecardLines is the height of two screens.
const scorecardLines = 60

// printScorecard prints the longest summary that fits, or else the shortest.
func (v View) printScorecard(w io.Writer, s *section.Scorecard) error {
	if v.Verbose {
		return v.print(w, s.Whole())
	}
	summaries := s.Summaries()
	chosen := summaries[0]
	for _, longer := range summaries[1:] {
		var text strings.Builder
		if err := v.print(&text, longer); err != nil {
			return err
		}
		if strings.Count(text.String(), "\n") > scorecardLines {
			break
		}
		chosen = longer
	}
	return v.print(w, chosen)
}

func fillRow(r *scorecard.Row, s *view.Score) {
	r.Origin = s.Origin
	r.Changed = s.Changed
	r.Qualifiers = s.Qualifiers
	r.Transport = s.Transport()
	r.Time = s.Time()
	r.OwnFiles = s.Facts().Implementation.OwnFiles
	r.Throughput = storedValue(s.Throughput)
	r.Throughput.Low = ifFinite(s.Throughput.Lower)
	r.Throughput.High = ifFinite(s.Throughput.Upper)
	r.P50 = storedValue(s.P50)
	r.P99 = storedValue(s.P99)
	r.Messages = storedValue(s.Messages)
	r.Syncs = storedValue(s.Syncs)
	r.LowRateP50 = storedValue(s.LowRateP50)
	r.RegionP50 = storedValue(s.RegionP50)
	r.AllNodesP99 = storedValue(s.AllNodesP99)
	r.AllNodesGood = storedValue(s.AllNodesGood)
	fillCosts(r, s)
	fillContention(r, s.Contention)
	r.OtherShards = storedValue(s.OtherShards)
	r.RedundancyAfterRestart = storedValue(s.RedundancyAfterRestart)
	r.RedundancyAfterPartition = storedValue(s.RedundancyAfterPartition)
	r.Sizes = nil
	for _, size := range s.Sizes {
		r.Sizes = append(r.Sizes, scorecard.Size{Nodes: size.Nodes, Capacity: storedValue(size.Capacity), Busiest: storedValue(size.Busiest)})
	}
	r.Faults = storedFaults(s)
	r.Crash = storedValue(s.Crash)
	r.Partition = storedValue(s.Partition)
	if s.Commit {
		r.PartitionErrors = storedValue(s.PartitionErrors)
		r.InDoubt = storedValue(s.InDoubt)
	}
	r.Nines = scorecard.Value{Missing: "not measured"}
	r.Downtime = r.Nines
	if p := s.Steps.Year; p != nil {
		r.Downtime = storedYear(p.Expected)
		r.Nines = scorecard.Value{Low: ifFinite(float64(p.LeastNines)), High: ifFinite(float64(p.MostNines))}
	}
	r.Verdict = s.Verdict
	r.Expected = s.ViolationExpected()
	r.Incomplete = s.Incomplete()
	if r.OverloadedIn = ""; s.Overload != nil {
		r.OverloadedIn = s.Overload.Step
	}
}

func fillCosts(r *scorecard.Row, s *view.Score) {
	r.IdleMessages = storedValue(s.MessageCost.Idle)
	r.IdleSyncs = storedValue(s.SyncCost.Idle)
	r.WriteMessages = storedValue(s.MessageCost.Write)
	r.WriteSyncs = storedValue(s.SyncCost.Write)
	r.ReadMessages = storedValue(s.MessageCost.Read)
	r.ReadSyncs = storedValue(s.SyncCost.Read)
	r.ReadP50 = storedValue(s.ReadP50)
	r.RegionReadP50 = storedValue(s.RegionReadP50)
}

func fillContention(r *scorecard.Row, c view.ScoreContention) {
	r.ConflictP50 = storedValue(c.SomeP50)
	r.ConflictP99 = storedValue(c.SomeP99)
	r.HotKeyP50 = storedValue(c.P50)
	r.HotKeyP99 = storedValue(c.P99)
	r.HotKeyCrash = storedValue(c.Crash)
	r.HotKeyFollowerCrash = storedValue(c.FollowerCrash)
	r.HotKeyCommits = storedValue(c.HotKey)
	r.FewAccountsCommits = storedValue(c.FewAccounts)
}

func storedYear(e project.Expectation) scorecard.Value {
	v := scorecard.Value{Value: ifFinite(float64(e.Value)), Low: ifFinite(float64(e.Lo))}
	if !e.AtLeast {
		v.High = ifFinite(float64(e.Hi))
	}
	return v
}

func storedFaults(s *view.Score) (all []scorecard.Fault) {
	for row, c := range s.FaultCells() {
		f := scorecard.Fault{
			Fault:      s.Faults.Rows[row].Fault.Spec,
			Outage:     storedValue(c.Outage),
			Good:       storedValue(c.Good),
			Injections: c.Injections,
			Recovered:  c.Recovered,
			Slow:       c.Slow,
			NoLeader:   c.NoLeader,

			NeverCaughtUp: c.NotCaughtUp,
		}
		for _, column := range c.WorseThan {
			f.WorseThan = append(f.WorseThan, s.Faults.Columns[column].Name)
		}
		all = append(all, f)
	}
	return all
}

func storedValue(v view.Value) scorecard.Value {
	out := scorecard.Value{Value: ifFinite(v.Estimate)}
	if out.Value == nil {
		out.Missing = render.Value(v)
		return out
	}
	out.Low, out.High = ifFinite(v.Lo), ifFinite(v.Hi)
	out.AtLeast = v.Censored
	out.Under = v.Under()
	out.Mark = v.Validity.Status.Word()
	return out
}

func ifFinite(x float64) *float64 {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return nil
	}
	return &x
}
