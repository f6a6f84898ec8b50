package report

import (
	"os"
	"path/filepath"
	"testing"

	"nines/analysis/scorecard"
	"nines/results"
)

// inProcessRow is a [scoredRow] whose trials have been changed.
func inProcessRow(name string, gap float64, change func(*results.Facts)) scorecard.Row {
	row := scoredRow(name, 3000, gap)
	row.Planned, row.CostAtHalfLoad = []string{scorecard.FaultStep, scorecard.CostStep}, false
	row.Steps.Cost, row.Steps.Load, row.Steps.Search = row.Steps.Load, scorecard.Step{}, scorecard.Step{}
	for _, step := range row.Steps.ByName() {
		for i := range step.Trials {
			f := &step.Trials[i].Facts
			f.Host, f.Virtual = "inproc", true
			change(f)
		}
	}
	return row
}

func mustBeInEveryOutput(t *testing.T, dir, summary, words, field string) {
	t.Helper()
	mustSay(t, summary, words)
	for name, text := range map[string]string{scorecard.TablesFile: words, scorecard.PageFile: words, scorecard.File: field} {
		file, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		mustSay(t, string(file), text)
	}
}

func TestRowInRealTimeIsNotRankedAgainstSimulatedOnes(t *testing.T) {
	for _, virtual := range []bool{true, false} {
		slow := inProcessRow("slow", 3, func(f *results.Facts) { f.Virtual = virtual })
		card, dir, summary := writeScorecard(t, inProcessRow("fast", 1, func(*results.Facts) {}), slow)
		if ranked := card.Rows[1].Faults[0].WorseThan != nil; ranked != virtual {
			t.Errorf("virtual %t: ranked %t", virtual, ranked)
		}
		if !virtual {
			mustBeInEveryOutput(t, dir, summary, "slow (real time)", `"time": "real"`)
		}
	}
}

func TestOwnFilesHaveNoFreeFsyncs(t *testing.T) {
	own := inProcessRow("mine", 1, func(f *results.Facts) { f.Implementation.OwnFiles = true })
	card, dir, summary := writeScorecard(t, own, inProcessRow("paxos", 1, func(*results.Facts) {}))
	for _, r := range card.Rows {
		if known := !r.OwnFiles; (r.Syncs.Value != nil) != known || (r.LowRateP50.Value != nil) != known || r.Messages.Value == nil {
			t.Errorf("%s: fsyncs %+v, latency %+v, messages %+v", r.System, r.Syncs, r.LowRateP50, r.Messages)
		}
	}
	mustBeInEveryOutput(t, dir, summary, "mine (own files)", `"own_files": true`)
}
