package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// hundredRequests analyses a trial of writes that take 1 ms, after edit has changed them.
func hundredRequests(edit func(i int, s *bench.Sample)) []analysis.Summary {
	var dues []time.Duration
	for i := range 100 {
		dues = append(dues, time.Duration(i)*50*time.Millisecond)
	}
	in := recordtest.Offered(dues)
	for i := range in.Samples {
		edit(i, &in.Samples[i])
	}
	return []analysis.Summary{analysis.Analyze(in, analysis.Options{})}
}

func markdownAndPage(t *testing.T, r *section.Report) (markdown, page string) {
	t.Helper()
	return rendered(render.RunMarkdown(r)).text(t), rendered(render.RunPage(r, "")).text(t)
}

func TestRequestsWithoutWorkAreReported(t *testing.T) {
	all := hundredRequests(func(i int, s *bench.Sample) {
		s.Kind = bench.CAS
		switch {
		case i < 50:
			s.Kind = bench.Read
		case i < 60:
			s.Outcome = bench.Rejected
		case i < 70:
			s.Expect = 1
		}
	})
	markdown, page := markdownAndPage(t, section.NewReport(manifest(), all))
	for _, text := range []string{summaryOf(t, all, View{}), markdown, page} {
		mustSay(t, text, "100% of the reads", "25% of the swaps")
	}
	matching := hundredRequests(func(_ int, s *bench.Sample) { s.Kind = bench.CAS })
	mustNotSay(t, summaryOf(t, matching, View{}), "of the reads", "of the swaps")
}

func TestErrorsOfARunAreListedAsText(t *testing.T) {
	all := slices.Clone(quickstart())
	all[1].Facts.RequestErrors = map[string]int{"<b>space exceeded": 70, "request timed out": 3, "other errors": 90}
	all[2].Facts.RequestErrors = map[string]int{"request timed out": 4}
	mustSay(t, summaryOf(t, all, View{}), "70 × <b>space exceeded (etcdraft)")
	markdown, page := markdownAndPage(t, section.NewReport(manifest(), all))
	for _, text := range []string{markdown, page} {
		mustSay(t, text, "70 × &lt;b", "7 × request timed out", "90 × other errors")
		mustNotSay(t, text, "<b>space")
	}
}

func TestStoredErrorsAreGrouped(t *testing.T) {
	all := slices.Clone(quickstart())
	all[0].Facts.RequestErrors = map[string]int{"status 404": 6}
	all[1].Facts.RequestErrors = map[string]int{"status 503: waited 1.1 s": 2, "status 503: waited 1.2 s": 3}
	all[2].Facts.RequestErrors = map[string]int{"status 503: waited 1.3 s": 2}
	markdown, _ := markdownAndPage(t, section.NewReport(manifest(), all))
	mustSay(t, markdown, "7 × status 503: waited 1.2 s (or similar) (etcdraft and hashiraft)", "6 × status 404")
	mustNotSay(t, markdown, "waited 1.1 s")
}

func TestHistograms(t *testing.T) {
	printed := func(all ...analysis.Summary) string {
		var b strings.Builder
		if err := Histograms(&b, results.Manifest{}, all, 80); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	withTail := func(tail time.Duration) analysis.Summary {
		return hundredRequests(func(i int, s *bench.Sample) {
			switch {
			case i < 5:
				s.Outcome = bench.Rejected
			case i < 25:
				s.Done = s.Due + tail
			}
		})[0]
	}
	narrow := withTail(1200*time.Microsecond + 1)
	mustSay(t, printed(narrow), "to 1 ms 75", "1 ms to 1.2 ms 0", "1.2 ms to 1.5 ms 20", "failed 5")
	both := printed(narrow, withTail(2*time.Second))
	mustSay(t, both, "to 1 ms 150", "1 ms to 2 ms 20", "1 s to 2 s 20", "failed 10")
	golden.Open(t).Check(t, "two trials", both)

	narrow.Facts.Shared = new(results.Sharing)
	mustNotSay(t, printed(narrow), "75")
}
