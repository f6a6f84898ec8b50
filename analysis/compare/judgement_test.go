package compare

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/threshold"
	"nines/results"
	"nines/testbed/support/golden"
)

// summaries concatenates the summaries of several runs.
func summaries(runs ...Run) (all []analysis.Summary) {
	for _, r := range runs {
		for _, t := range r.Trials {
			all = append(all, t.Summary)
		}
	}
	return all
}

// inCell moves the trials of a run into a matrix cell.
func inCell(r Run, name, value string) Run {
	for i := range r.Trials {
		f := &r.Trials[i].Summary.Facts
		f.System, f.Variant = fmt.Sprintf("%s,%s=%s", f.System, name, value), append(f.Variant, results.Variable{Name: name, Value: value})
	}
	return r
}

// judged is what a threshold must yield: the outcome of each judgement, and the values in their explanations.
type judged struct{ outcomes, values string }

func checkJudgements(t *testing.T, messages *golden.Messages, name, text string, all []analysis.Summary, want judged) {
	t.Helper()
	l, err := threshold.ParseRecorded(text)
	if err != nil {
		t.Fatal(err)
	}
	var outcomes, lines []string
	for _, r := range l.Evaluate(all, nil) {
		j := JudgementOf(r)
		outcome := string(j.Outcome)
		if j.Sure {
			outcome = "surely " + outcome
		}
		outcomes = append(outcomes, outcome)
		lines = append(lines, j.Pair+": "+outcome+", "+j.Why)
	}
	if got := strings.Join(outcomes, ", "); got != want.outcomes {
		t.Errorf("%s: %s, want %s", text, got, want.outcomes)
	}
	golden.Check(t, messages, name, strings.Join(lines, "\n"), want.values)
}

// The bound applies to the median over the valid trials.
func TestMedian(t *testing.T) {
	messages := golden.Open(t)
	all := summaries(run("r", "fast", 100, 200, 900), run("r", "slow", 10), run("r", "many", sequence(160, 6)...))
	none := all[0]
	none.Facts.System, none.Valid = "void", false
	all = append(all, none)
	for text, want := range map[string]judged{
		"median(throughput) > 150":         {"kept, broken, surely kept, unjudged", "200 3 10 1 162 6 160 165"},
		"median(throughput(many)) > 162":   {"kept", "162.5 6 160 165"},
		"median(throughput(many)) > 165":   {"surely broken", "162 6 160 165"},
		"median(in_doubt_txns(slow)) < 1":  {"unjudged", ""},
		"median(full_downtime(slow)) < 1s": {"unjudged", ""},
	} {
		checkJudgements(t, messages, text, text, all, want)
	}
}

// One metric is compared with another by the confidence interval of their ratio, separately for each
// value of the matrix axes that the two sides do not both select.
func TestMedianBetweenTwoMetrics(t *testing.T) {
	messages := golden.Open(t)
	all := summaries(
		inCell(run("r", "a", 100, 101, 102, 103), "nodes", "3"), inCell(run("r", "b", 200, 202, 204, 206), "nodes", "3"),
		inCell(run("r", "a", 100, 101, 102, 103), "nodes", "5"), inCell(run("r", "b", 90, 100, 110, 100), "nodes", "5"),
		inCell(run("r", "single", 5), "nodes", "7"),
	)
	for i := range all {
		all[i].Gaps.Measured = false
	}
	for text, want := range map[string]judged{
		"median(throughput(a)) < throughput(b)":                          {"surely kept, unjudged", "102 203 -50% -51.5% -48.5% 4 100 +1.5% -9.09% +14.4%"},
		"median(throughput(a, nodes=3)) > throughput(b)":                 {"surely broken", ""},
		"median(throughput(a, nodes=3)) < 50% of throughput(b)":          {"unjudged", ""},
		"median(throughput(a, nodes=3)) < 49% of throughput(b)":          {"unjudged", ""},
		"median(throughput(a, nodes=3)) < 48% of throughput(b)":          {"surely broken", ""},
		"median(throughput(a, nodes=3)) < 52% of throughput(b)":          {"surely kept", ""},
		"median(throughput(nodes=5)) < throughput(nodes=3)":              {"unjudged, surely kept", "102 0% -2.91% +3% 4"},
		"median(throughput(a, nodes=5)) < throughput(a,nodes=3)":         {"unjudged", "102"},
		"median(throughput(single)) < throughput(single)":                {"unjudged", ""},
		"median(gaps(a, nodes=3)) < gaps(b)":                             {"unjudged", ""},
		"median(longest_slo_outage(a, nodes=3)) < longest_slo_outage(b)": {"surely broken", "0 0%"},
	} {
		checkJudgements(t, messages, text, text, all, want)
	}
}

// withEpisodes adds one injection of a fault for each ending. Their downtimes start at the given number
// of ms and increase by 1 ms each.
func withEpisodes(s analysis.Summary, fault string, out int, endings ...analysis.Ending) analysis.Summary {
	for i, e := range endings {
		v := analysis.Episode{Fault: fault, Evidence: "it was down", Out: analysis.Stretches{Total: analysis.MS(out + i)}, Outcome: downtime.Outcome{Ending: e}}
		v.Out.Censored = e == downtime.UntilHealed
		s.Episodes = append(s.Episodes, v)
	}
	return s
}

func TestMedianOnEpisodes(t *testing.T) {
	messages := golden.Open(t)
	back, never := analysis.Recovered, downtime.UntilHealed
	one := withEpisodes(trial("a", 1, 1), "kill(leader)", 1000, back, back, back, back, back, back, never)
	one = withEpisodes(one, "kill(majority)", 500, never, never, never, never, never, never)
	one = withEpisodes(one, "kill(n1)", 2000, back, back, back, back, back, back)
	none := analysis.Episode{Fault: "kill(n1)", Outcome: downtime.Outcome{Ending: back}} // the injection had no effect
	one.Episodes = append(one.Episodes, none)
	for text, want := range map[string]judged{
		"median(outcome) = recovered or unharmed":                                           {"kept, surely broken, surely kept", "6 1 7"},
		"median(full_downtime(a, fault=kill( leader ))) < 2s":                               {"kept", "1 7"},
		"median(full_downtime(fault=kill(leader))) < full_downtime(fault=kill(majority))":   {"unjudged", ""}, // the second outage is censored
		"median(full_downtime(fault=kill(majority))) < full_downtime(fault=kill(leader))":   {"unjudged", ""},
		"median(full_downtime(fault=kill(leader))) < full_downtime(fault=kill(n1))":         {"unjudged", ""}, // one outage never ended
		"median(full_downtime(fault=kill(n1))) > 110% of full_downtime(fault=kill(leader))": {"surely kept", ""},
	} {
		checkJudgements(t, messages, text, text, []analysis.Summary{one}, want)
	}
}

// An outage that was still going on when the trial ended has a lower bound, but no upper bound.
func TestMedianWithCensoredOutage(t *testing.T) {
	messages := golden.Open(t)
	one := trial("a", 1, 1)
	one.Gaps = analysis.Outages{Measured: true, Count: 1, Total: 3000, Max: 3000, List: []analysis.Outage{{Start: 7000, Length: 3000, Censored: true}}}
	for text, want := range map[string]judged{
		"median(gap_max) < 5s": {"unjudged", "3 1"},
		"median(gap_max) < 2s": {"broken", "3"},
		"median(gap_max) > 2s": {"kept", "3"},
		"median(gap_max) > 5s": {"unjudged", ""},
	} {
		checkJudgements(t, messages, text, text, []analysis.Summary{one}, want)
	}
	dead := withEpisodes(trial("b", 1, 1), "kill(majority)", 500, downtime.UntilHealed, downtime.UntilHealed, analysis.Recovered)
	checkJudgements(t, messages, "of episodes", "median(full_downtime) < 2s", []analysis.Summary{dead}, judged{outcomes: "unjudged"})
}

func TestVerdicts(t *testing.T) {
	messages := golden.Open(t)
	as := func(v analysis.Verdict) analysis.Summary {
		s := trial("a", 1, 1)
		s.Verdict, s.Valid = v, v != analysis.VerdictIllegal
		return s
	}
	ok, illegal, unknown := as(analysis.VerdictOK), as(analysis.VerdictIllegal), as(analysis.VerdictUnknown)
	for _, c := range []struct {
		text string
		of   []analysis.Summary
		want string
	}{
		{"verdict = ok", []analysis.Summary{ok, ok}, "surely kept"},
		{"verdict = ok", []analysis.Summary{ok, illegal}, "surely broken"},
		{"verdict = ok", []analysis.Summary{ok, unknown}, "unjudged"},
		{"verdict = illegal", []analysis.Summary{ok, illegal, unknown}, "surely kept"},
		{"verdict = illegal", []analysis.Summary{ok}, "surely broken"},
		{"verdict = illegal", []analysis.Summary{ok, unknown}, "unjudged"},
	} {
		name := c.text + " in"
		for _, s := range c.of {
			name += " " + string(s.Verdict)
		}
		checkJudgements(t, messages, name, c.text, c.of, judged{c.want, strconv.Itoa(len(c.of))})
	}
}
