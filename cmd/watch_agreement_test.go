package cmd

import (
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

func TestWatchGivesOneAnswer(t *testing.T) {
	t.Parallel()
	watchGivesOneAnswer(t)
}

func TestAccuracyWatchGivesOneAnswer(t *testing.T) {
	testenv.Accuracy(t)
	if r := watchGivesOneAnswer(t); r.Gaps.Count != 1 || r.Gaps.Shorter < 2 {
		t.Errorf("%d outages and %d shorter gaps, want 1 and at least 2", r.Gaps.Count, r.Gaps.Shorter)
	}
}

// watchGivesOneAnswer checks that the live lines, the threshold, outages.csv and summary.csv count the
// same outages, also after nines report.
func watchGivesOneAnswer(t *testing.T) *watchRecord {
	s := newFlakyServer(t, func(n int64) int {
		if n > 30 && n <= 45 || n > 70 && n <= 85 { // two gaps of 150 ms, at 100 probes per second
			return http.StatusServiceUnavailable
		}
		return http.StatusOK
	})
	p := startWatch(t, "--http", s.URL, "--least", "300ms", "--threshold", "any_outages = 0")
	s.awaitRequests(t, 110)
	f := p.inject(t, s.outage(700*time.Millisecond))
	if code := p.interrupt(t); code != exit.Breached {
		t.Fatalf("exit code %d, want %d for the breached threshold", code, exit.Breached)
	}
	r, out := readWatch(t, p.dir), p.out.String()
	rows := r.outages(t)
	r.wantCovered(t, rows, f)
	r.wantOnlyRealOutages(t, rows)

	lines := slices.DeleteFunc(p.lines(), func(l outageLine) bool { return !l.counted })
	if !slices.EqualFunc(lines, rows, func(l outageLine, o reportedOutage) bool { return (l.length() - o.length()).Abs() <= l.rounding }) {
		t.Fatalf("outages.csv has %v, want the outages of the live lines: %v", rows, lines)
	}
	var total, longest float64
	for _, o := range rows {
		ms := float64(o.length().Milliseconds())
		total, longest = total+ms, max(longest, ms)
	}
	check := func(when string) {
		count := float64(len(rows))
		for column, want := range map[string]struct{ value, rounding float64 }{
			"gaps": {count, 0}, "gap_max_ms": {longest, 0.51}, "gap_total_ms": {total, 0.51 * count}, "read_downtime_ms": {total, 0.51 * count},
		} {
			if got := readColumn(t, filepath.Join(p.dir, results.SummaryFile), column); len(got) != 1 || math.Abs(got[0]-want.value) > want.rounding {
				t.Errorf("%s, summary.csv has %s = %v, want %v", when, column, got, want.value)
			}
		}
	}
	check("after the watch")
	if err := os.Remove(filepath.Join(onlyTrialDir(t, p.dir), results.TrialSummaryFile)); err != nil {
		t.Fatal(err)
	}
	again, errs, code := nines(t, "report", p.dir)
	clitest.WantCompleted(t, p.dir, code, errs)
	check("after nines report")
	if !strings.Contains(out, again) {
		t.Errorf("nines report printed\n%s\nwant the summary of the watch", again)
	}
	return r
}
