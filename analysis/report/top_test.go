package report

import (
	"strings"
	"testing"

	"nines/analysis/internal/section"
	"nines/results"
)

func TestReportsBeginWithTheThresholds(t *testing.T) {
	const greenBanner = `<li class="good">`
	passed := results.Threshold{Threshold: "gaps = 2", Passed: true}
	for result, other := range map[string]results.Threshold{"FAIL": {Failed: true}, "INCONCLUSIVE": {}, "PASS": {Passed: true}} {
		r := section.NewReport(manifest(), quickstart()[1:2])
		r.Thresholds = []results.Threshold{passed, other}
		markdown, page := markdownAndPage(t, r)
		for _, text := range []string{markdown, page} {
			above, _, _ := strings.Cut(text, r.Summary().Tables[0].Title)
			if at := strings.Index(above, result); at < 0 || at > strings.Index(above, "PASS") {
				t.Errorf("%s is not the first result above the other tables", result)
			}
		}
		if green := strings.Contains(page, greenBanner); green != other.Passed {
			t.Errorf("%s: green banner: %t", result, green)
		}
	}
	r := section.NewReport(manifest(), runs["illegal"]())
	r.Thresholds = []results.Threshold{passed}
	_, page := markdownAndPage(t, r)
	mustNotSay(t, page, greenBanner)
}

func TestTopOfThePageHasEachValueOnce(t *testing.T) {
	top := withoutMarkup(between(t, pageOf(t, "quickstart"), `<section id="summary"`, "</section>"))
	for _, value := range []string{"2.46 ms", "1.40 s"} { // the p99 latency and a downtime of etcdraft
		if n := strings.Count(top, value); n != 1 {
			t.Errorf("%s appears %d times", value, n)
		}
	}
}
