package report

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/internal/verdict"
	"nines/testbed/support/golden"
)

// withChecks returns a run of two systems, of which the second has the given checks.
func withChecks(verdict analysis.Verdict, checks ...analysis.Check) []analysis.Summary {
	all := slices.Clone(runs["quickstart"]()[:2])
	all[0].Facts.System, all[1].Facts.System = "good", "bad"
	all[1].Verdict, all[1].Checks = verdict, checks
	return all
}

func TestUnrecoveredLeadsTheSummary(t *testing.T) {
	stuck := analysis.Check{Name: "agreement", Verdict: analysis.VerdictUnknown, Anomaly: analysis.AnomalyNotConverged, Why: "n3 lacks 319 keys"}
	gone := analysis.Check{Name: "recovered", Verdict: analysis.VerdictUnknown, Anomaly: analysis.AnomalyNeverCameBack, Why: "no key could be read"}
	messages := golden.Open(t)
	for name, checks := range map[string][]analysis.Check{"not converged": {stuck}, "not converged and gone": {stuck, gone}} {
		first := summarize(withChecks(analysis.VerdictUnknown, checks...)).Headline[0]
		mustSay(t, first.Text, "bad #1", checks[len(checks)-1].Why)
		if got := summaryOf(t, withChecks(analysis.VerdictUnknown, checks...), View{}); !strings.HasPrefix(flat(got), flat(messageText(first))) {
			t.Errorf("the summary does not start with %+v:\n%s", first, got)
		}
		messages.Check(t, name, messageText(first))
	}
}

// A system that lost writes is never described as correct, even if that is no violation.
func TestAllowedAnomaliesAreReported(t *testing.T) {
	observed := func(c analysis.Check) analysis.Check {
		c.Verdict, c.Observed, c.Waiver = analysis.VerdictNA, analysis.VerdictIllegal, "replication is asynchronous"
		return c
	}
	all := withChecks(analysis.VerdictNA,
		observed(analysis.Check{Name: "linearizable", Reads: &verdict.ReadAnomalies{Stale: 4, RolledBack: 2}}),
		observed(analysis.Check{Name: "durable", Anomaly: verdict.AnomalyLostWrite, Keys: 104}),
		observed(analysis.Check{Name: "exclusive", Anomaly: "two lock holders"}))
	all[1].Writes = &analysis.Writes{Acknowledged: 500, Lost: 104, Before: 3, Deposed: 101, Queued: 99}
	got := summaryOf(t, all, View{})
	mustSay(t, got, "104", "500", "101", "99", "load.abandon", "two lock holders", all[1].Checks[0].Waiver)
	mustNotSay(t, got, "‡")
	golden.Open(t).Check(t, "summary", got)
}

func TestPageKeepsAllowedAnomaliesApartFromFailedChecks(t *testing.T) {
	witness := []verdict.Witness{{What: "key 0 was 1", Node: "n1", Sent: 7200, Done: 7201}}
	failed := analysis.Check{Name: "durable", Verdict: analysis.VerdictIllegal, Anomaly: verdict.AnomalyLostWrite, Witness: witness}
	allowed := analysis.Check{
		Name: "exclusive", Verdict: analysis.VerdictNA, Observed: analysis.VerdictIllegal, Anomaly: "two lock holders", Waiver: "a lease can expire", Witness: witness,
	}
	page := func(verdict analysis.Verdict, checks ...analysis.Check) string {
		return rendered(render.RunPage(section.NewReport(manifest(), withChecks(verdict, checks...)), "")).text(t)
	}
	sectionOf := func(html, id string) string {
		_, from, _ := strings.Cut(html, `<section id="`+id+`"`)
		body, _, _ := strings.Cut(from, "</section>")
		return body
	}

	html := page(analysis.VerdictOK, allowed)
	mustNotSay(t, html, "Failed checks")
	mustSay(t, sectionOf(html, "allowed"), allowed.Anomaly, allowed.Waiver)

	html = page(analysis.VerdictIllegal, allowed, failed)
	wellFormed(t, html)
	mustSay(t, sectionOf(html, "problems"), failed.Anomaly)
	mustNotSay(t, sectionOf(html, "problems"), allowed.Anomaly)
	mustSay(t, sectionOf(html, "allowed"), allowed.Anomaly)
	mustNotSay(t, sectionOf(html, "allowed"), failed.Anomaly)
}

func TestViolationIsExplainedInTheSummary(t *testing.T) {
	all := withChecks(analysis.VerdictIllegal, analysis.Check{
		Name: "linearizable", Verdict: analysis.VerdictIllegal, Anomaly: verdict.AnomalyStaleRead, Fault: "fault 5 one-way(leader -> rest)", Leaders: "n1 (term 2)",
		Witness: []verdict.Witness{{What: "key 0 was 1", Node: "n1", Role: "deposed leader", Sent: 7200, Done: 7201}},
	})
	all[1].Facts.Settings = map[string]string{"version": "v3.5.2"}
	got := summaryOf(t, all, View{Command: []string{"nines", "run", "stale.yaml"}})
	mustSay(t, got, "bad #1", verdict.AnomalyStaleRead, "7.2000 7.2010 n1 (deposed leader) key 0 was 1",
		"fault 5 one-way(leader -> rest)", "n1 (term 2)", "version=v3.5.2", "nines run stale.yaml")
	golden.Open(t).Check(t, "summary", got)

	path := strings.Repeat("my runs/", 20) + "stale (1).yaml"
	if got := summaryOf(t, all, View{Command: []string{"nines", "run", path}}); !strings.Contains(got, "nines run '"+path+"'\n") {
		t.Errorf("the command cannot be pasted:\n%s", got)
	}
}
