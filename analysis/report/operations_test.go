package report

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/project"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// maintained analyzes a trial, and takes it as valid and correct.
func maintained(in record.Input) analysis.Summary {
	s := analysis.Analyze(in, analysis.Options{})
	s.Valid, s.Gates, s.Impacts = true, nil, nil
	s.Verdict, s.Checks = analysis.VerdictOK, nil
	return s
}

func rollingRestart() record.Input {
	outages := []record.Period{recordtest.Sec(2.1, 3.1), recordtest.Sec(8.1, 8.6)}
	return recordtest.Maintained(outages, recordtest.Restarts(2, "n1", "n2", "n3"))
}

func TestProceduresAreComparedSideBySide(t *testing.T) {
	careful := recordtest.Restarts(2, "n2", "n3", "n1")
	careful.Fault = "restart(rolling, graceful, order=followers-first, switchover, wait=caught-up)"
	var all []analysis.Summary
	for i, in := range []record.Input{rollingRestart(), recordtest.Maintained(nil, careful)} {
		in.Facts.System = []string{"x,fault#1", "x,fault#2"}[i]
		in.Facts.Variant = []results.Variable{{Name: "fault", Value: in.Faults[0].Fault}}
		s := maintained(in)
		for s.Facts.Repeat = 1; s.Facts.Repeat <= 2; s.Facts.Repeat++ {
			all = append(all, s)
		}
	}
	summary := summaryOf(t, all, View{})
	checkLayout(t, "two procedures", summary, 80)
	mustSay(t, summary, "1.50 s", "150 0 9.00 s stop leader", "0 0 9.00 s none")
	messages := golden.Open(t)
	messages.Check(t, "summary", summary)
	messages.Check(t, "steps", text(tablesIn(all, "faults")[:2]...))
}

func TestFailedOperationLeadsTheReport(t *testing.T) {
	in := rollingRestart()
	o := &in.Faults[0].Operations[0]
	o.Steps = o.Steps[:6]
	o.Unfinished = "n2 exited (exit status 2)\n  command: etcd --name n2\n  last output:\n    panic: <b>cannot</b> downgrade\x1b[2J\n    ```"
	in.Faults[0].Failed = true
	s := maintained(in)
	s.Checks = []analysis.Check{{Name: "recovered", Verdict: analysis.VerdictUnknown, Anomaly: analysis.AnomalyNeverCameBack, Why: "no key could be read"}}
	all := []analysis.Summary{s}

	if first := summarize(all).Headline[0]; first.Severity != view.Failure || first.Quote == "" {
		t.Errorf("the summary begins with %+v", first)
	}
	summary := summaryOf(t, all, View{})
	checkLayout(t, "failed operation", summary, 80)
	mustSay(t, summary, "step 6 (ready n2)", "n3", "panic: <b>cannot</b> downgrade", "≥")
	mustNotSay(t, summary, "\x1b", "etcd --name")
	golden.Open(t).Check(t, "summary", summary)

	page, err := render.RunPage(section.NewReport(manifest(), all), "")
	if err != nil {
		t.Fatal(err)
	}
	mustSay(t, string(page), "panic: &lt;b&gt;cannot")
	if !episodes.Observe(all)[0].Value(metric.WriteDowntime).Censored {
		t.Error("episodes.json has the downtime as complete")
	}
	if systems := project.Collect([]project.Run{{Summaries: all}}, project.Gap); len(systems[0].Episodes) > 0 {
		t.Error("a projection uses the episode")
	}
}

func TestVersionsOfTheNodes(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name, changes string // the nodes that change their version, in order
		want          view.Severity
	}{
		{"all", "n1 n2 n3", view.Info},
		{"and back", "n1 n2 n3 n3", view.Info},
		{"some", "n2", view.Warning},
		{"none", "", view.Warning},
	} {
		in := rollingRestart()
		changes := map[string]int{}
		for i, node := range strings.Fields("n1 n2 n3 " + c.changes) {
			version := []string{"3.6.7", "3.7.4"}[changes[node]%2]
			in.Events = append(in.Events, bench.Event{At: time.Duration(2*i-5) * time.Second, Node: node, Kind: bench.EventVersion, Detail: version})
			changes[node]++
		}
		all := []analysis.Summary{maintained(in)}
		s := summarize(all)
		m := append(s.Context, s.Headline...)[len(s.Context)+len(s.Headline)-1]
		if m.Label != "Upgrade" || m.Severity != c.want {
			t.Errorf("%s: %+v", c.name, m)
		}
		messages.Check(t, c.name, messageText(m)+"\n"+text(tablesIn(all, "versions")...))
	}
}
