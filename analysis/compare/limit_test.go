package compare

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/internal/test/golden"
	"nines/internal/test/messagetest"
	"nines/results"
)

func TestParseLimit(t *testing.T) {
	messages := golden.Open(t)
	for text, want := range map[string]string{
		"gap_max < 5s":                                 "gap_max_ms < 5000ms",
		"gap_max_ms<5000":                              "gap_max_ms < 5000ms",
		"response_p99 < 20 ms":                         "response_p99_ms < 20ms",
		"success_ratio > 99.9%":                        "success_ratio > 0.999",
		"throughput > 1000 op/s ":                      "throughput_ops_s > 1000op/s",
		"gaps < 3":                                     "gaps < 3",
		"out(paxos , fault = kill(leader)) < 2s":       "out_ms(paxos, fault=kill(leader)) < 2000ms",
		"gap_max(links({n1, n2})) < 1s":                "gap_max_ms(links({n1, n2})) < 1000ms",
		"response_p50(a) < response_p50(b)":            "response_p50_ms(a) < response_p50_ms(b)",
		"success_ratio(nodes=5)>100% of success_ratio": "success_ratio(nodes=5) > success_ratio",
		"response_p50(a) < 90% of response_p99(b)":     "response_p50_ms(a) < 90% of response_p99_ms(b)",
		"verdict(3pc) = illegal":                       "verdict(3pc) = illegal",
		"outcome = recovered or  unharmed":             "outcome = recovered or unharmed",
		"outcome = recovered, unharmed or livelock":    "outcome = recovered, unharmed or livelock",
	} {
		l, err := ParseLimit(text)
		if err != nil || l.String() != want {
			t.Errorf("%q is %q, %v, want %q", text, l, err, want)
		}
	}
	for _, text := range []string{
		"gap_max",
		"gap_max +5s",
		"gap_mx < 5s",
		"gap_max < 5 eggs",
		"gaps < 3s",
		"throughput > 5ms",
		"gap_max(a < 5s",
		"gap_max(a,) < 5s",
		"gap_max(nodes=) < 5s",
		"gap max < 5s",
		"gap_max = 5s",
		"verdict < ok",
		"verdict = wrong",
		"outcome = recoverd",
		"gap_max < success_ratio",
		"gap_max < outcome",
		"gap_max < 0% of slo_outage_max",
		"gap_max < " + strings.Repeat("9", 400),
	} {
		_, err := ParseLimit(text)
		messages.Error(t, fmt.Sprintf("%.40s", text), err)
	}
}

func FuzzParseLimit(f *testing.F) {
	for _, seed := range []string{"gap_max < 5s", "out(a, fault=kill(leader)) > 1", "verdict = ok", "outcome(a)=livelock or unharmed", "gaps(a) < 50% of gaps(nodes=5)", "gaps({) < 1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		l, err := ParseLimit(text)
		if err != nil {
			return
		}
		if again, err := ParseLimit(l.String()); err != nil || again.String() != l.String() {
			t.Fatalf("%q reads as %q, and that as %q, %v", text, l, again, err)
		}
	})
}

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

// judged is what a limit must yield: the outcome of each judgement, and the values in their explanations.
type judged struct{ outcomes, values string }

func checkJudgements(t *testing.T, messages *golden.Messages, name, limit string, all []analysis.Summary, want judged) {
	t.Helper()
	l, err := ParseLimit(limit)
	if err != nil {
		t.Fatal(err)
	}
	var outcomes, lines []string
	for _, j := range l.Judge(all) {
		outcome := string(j.Outcome)
		if j.Sure {
			outcome = "surely " + outcome
		}
		outcomes = append(outcomes, outcome)
		lines = append(lines, j.Pair+": "+outcome+", "+j.Why)
	}
	if got := strings.Join(outcomes, ", "); got != want.outcomes {
		t.Errorf("%s: %s, want %s", limit, got, want.outcomes)
	}
	messagetest.Check(t, messages, name, strings.Join(lines, "\n"), want.values)
}

// A limit applies to the median over the valid trials.
func TestLimit(t *testing.T) {
	messages := golden.Open(t)
	all := summaries(run("r", "fast", 100, 200, 900), run("r", "slow", 10), run("r", "many", sequence(160, 6)...))
	none := all[0]
	none.Facts.System, none.Valid = "void", false
	all = append(all, none)
	for limit, want := range map[string]judged{
		"throughput > 150":        {"kept, broken, surely kept, unjudged", "200 3 10 1 162 6 160 165"},
		"throughput(many) > 162":  {"kept", "162.5 6 160 165"},
		"throughput(many) > 165":  {"surely broken", "162 6 160 165"},
		"in_doubt_txns(slow) < 1": {"unjudged", ""},
		"out(slow) < 1s":          {"unjudged", ""},
	} {
		checkJudgements(t, messages, limit, limit, all, want)
	}
}

// One metric is compared with another by the confidence interval of their ratio, separately for each
// value of the matrix axes that the two sides do not both select.
func TestLimitBetweenTwoMetrics(t *testing.T) {
	messages := golden.Open(t)
	all := summaries(
		inCell(run("r", "a", 100, 101, 102, 103), "nodes", "3"), inCell(run("r", "b", 200, 202, 204, 206), "nodes", "3"),
		inCell(run("r", "a", 100, 101, 102, 103), "nodes", "5"), inCell(run("r", "b", 90, 100, 110, 100), "nodes", "5"),
		inCell(run("r", "single", 5), "nodes", "7"),
	)
	for limit, want := range map[string]judged{
		"throughput(a) < throughput(b)":                  {"surely kept, unjudged", "102 203 -50% -51.5% -48.5% 4 100 +1.5% -9.09% +14.4%"},
		"throughput(a, nodes=3) > throughput(b)":         {"surely broken", ""},
		"throughput(a, nodes=3) < 50% of throughput(b)":  {"unjudged", ""},
		"throughput(a, nodes=3) < 49% of throughput(b)":  {"unjudged", ""},
		"throughput(a, nodes=3) < 48% of throughput(b)":  {"surely broken", ""},
		"throughput(a, nodes=3) < 52% of throughput(b)":  {"surely kept", ""},
		"throughput(nodes=5) < throughput(nodes=3)":      {"unjudged, surely kept", "102 0% -2.91% +3% 4"},
		"throughput(a, nodes=5) < throughput(a,nodes=3)": {"unjudged", "102"},
		"throughput(single) < throughput(single)":        {"unjudged", ""},
		"gaps(a, nodes=3) < gaps(b)":                     {"unjudged", ""},
		"slo_outage_max(a, nodes=3) < slo_outage_max(b)": {"surely broken", "0 0%"},
	} {
		checkJudgements(t, messages, limit, limit, all, want)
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

func TestLimitOnEpisodes(t *testing.T) {
	messages := golden.Open(t)
	back, never := analysis.Recovered, downtime.UntilHealed
	one := withEpisodes(trial("a", 1, 1), "kill(leader)", 1000, back, back, back, back, back, back, never)
	one = withEpisodes(one, "kill(majority)", 500, never, never, never, never, never, never)
	one = withEpisodes(one, "kill(n1)", 2000, back, back, back, back, back, back)
	none := analysis.Episode{Fault: "kill(n1)", Outcome: downtime.Outcome{Ending: back}} // the injection had no effect
	one.Episodes = append(one.Episodes, none)
	for limit, want := range map[string]judged{
		"outcome = recovered or unharmed":                       {"kept, surely broken, surely kept", "6 1 7"},
		"out(a, fault=kill( leader )) < 2s":                     {"kept", "1 7"},
		"out(fault=kill(leader)) < out(fault=kill(majority))":   {"unjudged", ""}, // the second outage is censored
		"out(fault=kill(majority)) < out(fault=kill(leader))":   {"unjudged", ""},
		"out(fault=kill(leader)) < out(fault=kill(n1))":         {"unjudged", ""}, // one outage never ended
		"out(fault=kill(n1)) > 110% of out(fault=kill(leader))": {"surely kept", ""},
	} {
		checkJudgements(t, messages, limit, limit, []analysis.Summary{one}, want)
	}
}

// An outage that was still going on when the trial ended has a lower bound, but no upper bound.
func TestLimitWithCensoredOutage(t *testing.T) {
	messages := golden.Open(t)
	one := trial("a", 1, 1)
	one.Gaps = analysis.Outages{Measured: true, Count: 1, Total: 3000, Max: 3000, List: []analysis.Outage{{Start: 7000, Length: 3000, Censored: true}}}
	for limit, want := range map[string]judged{
		"gap_max < 5s": {"unjudged", "3 1"},
		"gap_max < 2s": {"broken", "3"},
		"gap_max > 2s": {"kept", "3"},
		"gap_max > 5s": {"unjudged", ""},
	} {
		checkJudgements(t, messages, limit, limit, []analysis.Summary{one}, want)
	}
	dead := withEpisodes(trial("b", 1, 1), "kill(majority)", 500, downtime.UntilHealed, downtime.UntilHealed, analysis.Recovered)
	checkJudgements(t, messages, "of episodes", "out < 2s", []analysis.Summary{dead}, judged{outcomes: "unjudged"})
}

func TestLimitOnVerdicts(t *testing.T) {
	messages := golden.Open(t)
	as := func(v analysis.Verdict) analysis.Summary {
		s := trial("a", 1, 1)
		s.Verdict, s.Valid = v, v != analysis.VerdictIllegal
		return s
	}
	ok, illegal, unknown := as(analysis.VerdictOK), as(analysis.VerdictIllegal), as(analysis.VerdictUnknown)
	for _, c := range []struct {
		limit string
		of    []analysis.Summary
		want  string
	}{
		{"verdict = ok", []analysis.Summary{ok, ok}, "surely kept"},
		{"verdict = ok", []analysis.Summary{ok, illegal}, "surely broken"},
		{"verdict = ok", []analysis.Summary{ok, unknown}, "unjudged"},
		{"verdict = illegal", []analysis.Summary{ok, illegal, unknown}, "surely kept"},
		{"verdict = illegal", []analysis.Summary{ok}, "surely broken"},
		{"verdict = illegal", []analysis.Summary{ok, unknown}, "unjudged"},
	} {
		name := c.limit + " in"
		for _, s := range c.of {
			name += " " + string(s.Verdict)
		}
		checkJudgements(t, messages, name, c.limit, c.of, judged{c.want, strconv.Itoa(len(c.of))})
	}
}

// A limit that matches no planned trial is rejected before any trial runs.
func TestFits(t *testing.T) {
	messages := golden.Open(t)
	facts := []results.Facts{
		{System: "paxos,nodes=3,policy=two-choices", Variant: []results.Variable{{Name: "nodes", Value: "3"}, {Name: "policy", Value: "two-choices"}}},
		{System: "etcdraft,nodes=5", Variant: []results.Variable{{Name: "nodes", Value: "5"}}},
	}
	for limit, refused := range map[string]bool{
		"gap_max(paxos, nodes=3) < 5s":               false,
		"gap_max(load.policy=two-choices) < 5s":      false,
		"out(etcdraft, fault=kill(leader)) < 5s":     false,
		"gap_max(paxo) < 5s":                         true,
		"gap_max(paxos, nodes=5) < 5s":               true,
		"gap_max(paxos) < gap_max(etcd)":             true,
		"gap_max(etcdraft, fault=kill(leader)) < 5s": true,
	} {
		l, err := ParseLimit(limit)
		if err != nil {
			t.Fatal(err)
		}
		messagetest.ErrorIf(t, messages, limit, l.Fits(facts), refused)
	}
}

func TestNeeds(t *testing.T) {
	for _, c := range []struct {
		limit    string
		perTrial int
		want     int
	}{
		{"gap_max < 5s", 1, 6}, {"gap_max < 5s", 20, 6}, {"gap_max(a) < gap_max(b)", 1, 4}, {"verdict = ok", 1, 1},
		{"out < 5s", 1, 6}, {"out < 5s", 4, 2}, {"out < 5s", 0, 6}, {"outcome = recovered", 20, 1}, {"out(a) < out(b)", 3, 2},
	} {
		l, err := ParseLimit(c.limit)
		if err != nil {
			t.Fatal(err)
		}
		if got := l.Needs(c.perTrial); got != c.want {
			t.Errorf("%s with %d episodes a trial takes %d trials, want %d", c.limit, c.perTrial, got, c.want)
		}
	}
}
