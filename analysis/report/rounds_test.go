package report

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/plot/plottest"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/results"
	"nines/testbed/support/golden"
)

// inRounds returns eight closed-loop trials on a machine whose speed doubles. phase shifts a noise of 2%.
func inRounds(system string, throughput float64, phase int) (all []analysis.Summary) {
	s := plottest.Trial(plottest.Service{Name: system, Median: 2, Spread: 0.4}, plottest.Config{Seconds: 1, Rate: 500, Seed: 1})
	s.Facts.Arrivals = "closed"
	s.Facts.CPU = 2 * s.Facts.Duration
	s.Facts.Usage = &results.Usage{Cores: 2}
	for round := range 8 {
		s.Facts.Repeat = round + 1
		s.Throughput = throughput * (1 + float64(round)/7) * (1 + 0.02*float64((round+phase)%3))
		s.PerOp.CPU = 2e6 / s.Throughput
		all = append(all, s)
	}
	return all
}

// The drift is far larger than the difference, which only pairing can show.
func TestRepeatsOfAClosedLoopAreRounds(t *testing.T) {
	all := slices.Concat(inRounds("paxos", 1000, 0), inRounds("copy", 1000, 1), inRounds("raft", 1200, 2))
	var out bytes.Buffer
	if err := Ending(&out, all, View{}); err != nil {
		t.Fatal(err)
	}
	mustSay(t, out.String(), "paxos and copy tie", "paxos and copy are slower than raft", "ops/s*")
}

func TestScorecardComparesEachClass(t *testing.T) {
	addRounds := func(r *scorecard.Row, variable string, trials []analysis.Summary) {
		for _, s := range trials {
			s.Facts.System += "," + variable + "=4096"
			s.Facts.Variant = []results.Variable{{Name: variable, Value: "4096"}}
			r.Steps.Search.Trials = append(r.Steps.Search.Trials, s)
		}
	}
	rows := []scorecard.Row{
		scoredRow("raft", 1000, 1), commitRow("2pc", 1000, 1), scoredRow("paxos", 1000, 1),
		scoredRow("paxos-classic", 1000, 1), commitRow("3pc", 1000, 1),
	}
	for i, throughput := range []float64{200e3, 50e3, 200e3, 160e3, 60e3} {
		addRounds(&rows[i], rounds.Variable, inRounds(rows[i].System, throughput, i))
		rows[i].Steps.Found.Closed = []saturation.Closed{{Sessions: 512, Throughput: throughput}, {Sessions: 4096, Throughput: throughput}}
	}
	addRounds(&rows[0], rounds.BaselineVariable, inRounds("single", 300e3, 0))
	c, dir, summary := writeScorecard(t, rows...)
	golden.Open(t).Check(t, "summary", summary)

	var got []rounds.Result
	for _, compared := range c.Comparisons {
		for _, y := range compared.Systems {
			got = append(got, y.Result)
		}
	}
	if !slices.Equal(got, []rounds.Result{rounds.Reference, rounds.Tie, rounds.Slower, rounds.Reference, rounds.Faster}) {
		t.Errorf("the results are %v", got)
	}
	for _, name := range []string{scorecard.TablesFile, scorecard.PageFile, scorecard.File} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		mustSay(t, string(text), "slower", "single")
	}

	for name, closed := range map[string][]saturation.Closed{
		"still grows with its sessions": {{Sessions: 512, Throughput: 7e3}, {Sessions: 4096, Throughput: 50e3}},
		"had one number of sessions":    {{Sessions: 4096, Throughput: 50e3}},
	} {
		rows[1].Steps.Found.Closed = closed
		if _, _, summary := writeScorecard(t, rows[1], rows[4]); strings.Contains(summary, "Requests/s, one machine") {
			t.Errorf("a throughput that %s has lost:\n%s", name, summary)
		}
	}
}
