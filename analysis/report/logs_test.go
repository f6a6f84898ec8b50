package report

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/results"
	"nines/testbed/support/golden"
)

// pageWithLogs returns the report page of a recorded crash of the etcd and Redis leaders. It first adds
// the given lines to an etcd log, with the timestamp of the start of its outage.
func pageWithLogs(t *testing.T, lines ...string) string {
	t.Helper()
	dir := unpack(t, "f96929b", "servers")
	run, all := reanalyze(t, dir)
	at := all[0].Facts.Started.Add(time.Duration(all[0].Gaps.List[0].Start) * time.Millisecond)
	var log strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&log, "time=%s level=INFO msg=%q\n", at.Format(time.RFC3339Nano), line)
	}
	if len(lines) > 0 {
		if err := os.WriteFile(filepath.Join(dir, results.TrialsDir, all[0].Facts.Trial, results.NodesDir, "n4.log"), []byte(log.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	page, err := render.RunPage(section.NewReport(run.Manifest(), all), dir)
	if err != nil {
		t.Fatal(err)
	}
	wellFormed(t, string(page))
	return string(page)
}

func TestOutageTimelineMergesLogsFaultsAndLeaders(t *testing.T) {
	page := pageWithLogs(t)
	if *out != "" {
		keep(t, filepath.Join(*out, "logs.html"), page)
	}
	_, timeline, _ := strings.Cut(page, `<details class="outage"`)
	timeline, _, _ = strings.Cut(timeline, "</details>")
	// The lines of the servers' logs are between the entries that nines adds, which have a class.
	rest := html.UnescapeString(timeline)
	for _, want := range []string{"crash(leader)", "is starting a new election", `<li class=`} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order in:\n%.3000s", want, timeline)
		}
	}
	var added []string
	for _, entry := range regexp.MustCompile(`<li class=.*</li>`).FindAllString(timeline, -1) {
		added = append(added, withoutMarkup(entry))
	}
	golden.Open(t).Check(t, "entries that nines adds", strings.Join(added, "\n"))
	last := -1e9
	for _, m := range regexp.MustCompile(`<time>(\S+) s</time>`).FindAllStringSubmatch(timeline, -1) {
		var at float64
		if _, err := fmt.Sscan(m[1], &at); err != nil || at < last {
			t.Fatalf("%s s follows %v s: %v", m[1], last, err)
		}
		last = at
	}
	mustSay(t, page, "switch-master")
}

func TestLogTextStaysTextAndIsBounded(t *testing.T) {
	lines := []string{"</span><script>alert(1)</script>\x1b[31m\x00"}
	for range 20_000 {
		lines = append(lines, strings.Repeat("<", 400))
	}
	page := pageWithLogs(t, lines...)
	mustSay(t, page, "&lt;script&gt;alert(1)")
	outage := between(t, page, `<details class="outage"`, "</details>")
	golden.Open(t).Check(t, "omitted entries", withoutMarkup(between(t, outage, `<p class="meta">`, "</p>")))
	if strings.Contains(page, "<script>") || strings.ContainsAny(page, "\x1b\x00") {
		t.Error("a log line became markup")
	}
	if grown := len(page) - len(pageWithLogs(t)); grown > 100_000 {
		t.Errorf("a log of 8 MB added %d bytes to the page", grown)
	}
}

// selectAnOutage clicks on an outage in the chart of the nodes, on a narrow and on a wide screen.
func selectAnOutage(t *testing.T, b *browser) {
	path := filepath.Join(t.TempDir(), "page.html")
	keep(t, path, pageWithLogs(t))
	for _, width := range []int{390, 1440} {
		b.call("Emulation.setDeviceMetricsOverride", map[string]any{"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": false}, nil)
		b.open("file://" + path)
		at := b.eval(`(() => {
			const plot = document.querySelector('.nodes .plot'), o = document.querySelector('.outage').dataset;
			plot.scrollIntoView({block: 'center', behavior: 'instant'});
			const r = plot.getBoundingClientRect();
			return [r.left + r.width * (+o.from + +o.to) / 2 / plot.closest('.track').dataset.seconds, r.top + 8];
		})()`).([]any)
		b.mouse("mousePressed", at[0].(float64), at[1].(float64))
		b.mouse("mouseReleased", at[0].(float64), at[1].(float64))
		const shown = `new Promise(done => setTimeout(() => done(document.querySelector('.outage').open && location.hash.includes('time=') && document.querySelector('.log').innerText.includes('is starting a new election')), 200))`
		if b.eval(shown) != true {
			t.Errorf("%d pixels: a click on the outage did not open its timeline and zoom to it", width)
		}
		if found := b.eval(findClippedJS); found != "" {
			t.Errorf("%d pixels:\n%s", width, found)
		}
	}
}
