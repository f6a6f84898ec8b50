package report

import (
	"bytes"
	"encoding/xml"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"nines/analysis"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/plot/plottest"
	"nines/internal/environ"
	"nines/results"
	"nines/testbed/support/golden"
)

var (
	out = flag.String("out", "", "keep the reports that the tests write in this directory, for inspection")
)

// The runs are cached, because simulating one costs more than reporting it.
var runs = map[string]func() []analysis.Summary{
	"quickstart": quickstart,
	"repeats":    sync.OnceValue(func() []analysis.Summary { return plottest.Repeats(3) }),
	"illegal":    sync.OnceValue(plottest.Illegal),
	"gatefailed": sync.OnceValue(plottest.GateFailed),
	"censored":   sync.OnceValue(plottest.Censored),
	"commit":     sync.OnceValue(plottest.Commit),
	"blocking":   sync.OnceValue(plottest.Blocking),
	"costs":      sync.OnceValue(plottest.Costs),
	"tolerance":  sync.OnceValue(plottest.Tolerance),
	"policies":   sync.OnceValue(plottest.Policies),
	"checkpoint": sync.OnceValue(checkpointed),
	"redundancy": sync.OnceValue(replicas),
	"hostile":    sync.OnceValue(plottest.Hostile),
	"campaign":   manyEpisodes,
	"cells":      sync.OnceValue(func() []analysis.Summary { return plottest.Cells([]string{"etcdraft", "hashiraft", "paxos"}, 1, 6) }),
	"timeouts":   sync.OnceValue(electionTimeoutRun),
	"failover":   sync.OnceValue(failoverRun),
	"losing":     sync.OnceValue(lostWritesRun),
	"crowd":      sync.OnceValue(func() []analysis.Summary { return largeRun(16, 2, 1, 1, "sys%d") }),
	"empty":      plottest.Empty,
	"one":        plottest.OneSample,
	"never":      plottest.Never,
	"none":       func() []analysis.Summary { return nil },
}

func manifest() results.Manifest {
	ended := time.Date(2025, 3, 4, 5, 8, 21, 0, time.UTC)
	return results.Manifest{
		Schema: results.Schema, Name: "quickstart", Seed: 42,
		Scenario: "name: quickstart\nnodes: 3\nworkload: {name: ycsb-a, keys: 1000}\n",
		Command:  []string{"nines", "run", "quickstart", "--seed", "42", "--set", "load.rate=2k # <b>"},
		Versions: results.Versions{Nines: "(devel)", Revision: "0123abcd", Go: "go1.26", Modules: map[string]string{"example.org/raft": "v3.7.0"}},
		Machine: results.Machine{Host: "bench-1", OS: "linux", Arch: "amd64", Kernel: "6.18.0", CPU: "AMD EPYC 7B13", Cores: 2, GoMaxProcs: 2,
			Memory: 8 << 30, Load: [3]float64{0.12, 0.2, 0.3}, Filesystem: "ext4"},
		Started: time.Date(2025, 3, 4, 5, 6, 7, 0, time.UTC), Ended: &ended,
		Trials: []results.Entry{{Trial: "etcdraft-1", System: "etcdraft", Repeat: 1, State: results.Done}},
	}
}

// cached returns a function that computes something once for each of the runs.
func cached[T any](compute func(run string) T) func(run string) T {
	all := map[string]func() T{}
	for name := range runs {
		all[name] = sync.OnceValue(func() T { return compute(name) })
	}
	return func(run string) T { return all[run]() }
}

// A rendering is a file of a report, or the error that prevented it.
type rendering struct {
	data []byte
	err  error
}

func rendered(data []byte, err error) rendering { return rendering{data, err} }

func (r rendering) text(t *testing.T) string {
	t.Helper()
	if r.err != nil {
		t.Fatal(r.err)
	}
	return string(r.data)
}

// The tests share the model of each run, its page and its tables.md.
var (
	reportOf  = cached(func(run string) *section.Report { return section.NewReport(manifest(), runs[run]()) })
	pages     = cached(func(run string) rendering { return rendered(render.RunPage(reportOf(run), "")) })
	markdowns = cached(func(run string) rendering { return rendered(render.RunMarkdown(reportOf(run))) })
)

func pageOf(t *testing.T, name string) string {
	t.Helper()
	html := pages(name).text(t)
	if strings.Contains(html, "ZgotmplZ") {
		t.Errorf("%s: the template took something for an address and left it out", name)
	}
	return html
}

func tables(t *testing.T, name string) string {
	t.Helper()
	return markdowns(name).text(t)
}

func terminal(t *testing.T, name string, width int) string {
	t.Helper()
	var b bytes.Buffer
	if err := Terminal(&b, runs[name](), Beside{}, width); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPages(t *testing.T) {
	for name := range runs {
		t.Run(name, func(t *testing.T) {
			html := pageOf(t, name)
			wellFormed(t, html)
			selfContained(t, html)
			if *out != "" {
				keep(t, filepath.Join(*out, name+".html"), html)
			}
		})
	}
}

func keep(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

// wellFormed checks the page as XML. HTML permits XML syntax, and the standard library can parse it.
func wellFormed(t *testing.T, html string) {
	t.Helper()
	d := xml.NewDecoder(strings.NewReader(html))
	d.Entity = xml.HTMLEntity
	ids := map[string]bool{}
	var links []string
	for {
		tok, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("the page: %v", err)
		}
		start, ok := tok.(xml.StartElement)
		if !ok {
			continue
		}
		for _, a := range start.Attr {
			switch a.Name.Local {
			case "id":
				if ids[a.Value] {
					t.Errorf("id %q occurs twice", a.Value)
				}
				ids[a.Value] = true
			case "href":
				links = append(links, a.Value)
			}
			if strings.HasPrefix(a.Name.Local, "on") {
				t.Errorf("an event handler: %s=%q", a.Name.Local, a.Value)
			}
		}
		if start.Name.Local == "script" && (len(start.Attr) != 1 || start.Attr[0].Value != "ask") {
			t.Errorf("a script that is not the page's own: %v", start.Attr)
		}
	}
	for _, l := range links {
		if !ids[strings.TrimPrefix(l, "#")] {
			t.Errorf("link to %q, which is not on the page", l)
		}
	}
}

// The SVG namespace looks like a URL, but is never fetched.
const namespace = `xmlns="http://www.w3.org/2000/svg"`

func selfContained(t *testing.T, html string) {
	t.Helper()
	html = strings.ToLower(strings.ReplaceAll(html, namespace, ""))
	for _, reference := range []*regexp.Regexp{regexp.MustCompile(`//[a-z0-9]`), regexp.MustCompile(`@import`), regexp.MustCompile(`url\(`)} {
		if at := reference.FindStringIndex(html); at != nil {
			t.Errorf("the page refers to something outside of it: %.80q", html[max(at[0]-30, 0):])
		}
	}
}

func TestHostileNamesStayText(t *testing.T) {
	html, md := pageOf(t, "hostile"), tables(t, "hostile")
	for _, bad := range []string{"<script>", "<!--", "\x00", `onload="`} {
		if strings.Contains(html, bad) {
			t.Errorf("the page contains %q", bad)
		}
	}
	if strings.Contains(md, "<script>") {
		t.Error("tables.md passes a script element on")
	}
	for line := range strings.Lines(md) {
		if strings.HasPrefix(line, "|") && strings.Count(strings.ReplaceAll(line, `\|`, ""), "|") < 3 {
			t.Errorf("a row lost its cells: %s", line)
		}
	}
	if term := terminal(t, "hostile", 100); strings.ContainsAny(term, "\x00\x1b\r") {
		t.Error("the terminal gets control characters")
	}
}

func TestGolden(t *testing.T) {
	for _, name := range []string{"quickstart", "repeats", "illegal", "gatefailed", "censored", "campaign", "commit", "costs", "tolerance", "policies"} {
		golden.File(t, "testdata/"+name+".md", tables(t, name))
	}
	for _, name := range []string{"quickstart", "illegal", "campaign", "blocking", "tolerance"} {
		golden.File(t, "testdata/"+name+".txt", terminal(t, name, 100))
	}
}

func TestTerminalKeepsItsWidth(t *testing.T) {
	for name := range runs {
		all := tablesOf(reportOf(name).Parts(section.Terminal))
		for _, width := range []int{60, 80, 200} {
			var b strings.Builder
			if err := (render.Terminal{Width: width}).Tables(&b, all); err != nil {
				t.Fatal(err)
				if got := terminal(t, "quickstart", 60); got == terminal(t, "quickstart", 200) {
					t.Errorf("the width changes nothing:\n%s", got)
				}
			}
			for line := range strings.Lines(b.String()) {
				if n := utf8.RuneCountInString(strings.TrimRight(line, "\n")); n > width {
					t.Errorf("%s at width %d has a line of %d: %s", name, width, n, line)
				}
			}
		}
	}
}

func TestDeterministic(t *testing.T) {
	html, md := pageOf(t, "censored"), tables(t, "repeats")
	if again := rendered(render.RunPage(section.NewReport(manifest(), runs["censored"]()), "")).text(t); html != again {
		t.Error("the same run gives two different pages")
	}
	if again := rendered(render.RunMarkdown(section.NewReport(manifest(), runs["repeats"]()))).text(t); md != again {
		t.Error("the same run gives two different sets of tables")
	}
}

func TestWrite(t *testing.T) {
	t.Setenv(environ.NoPNG, "")
	dir := t.TempDir()
	if err := Write(dir, manifest(), runs["one"](), Beside{}); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"episodes.json", "tables.md", "report.html", "charts/latency-percentiles.svg", "charts/latency-percentiles.png", "charts/throughput-null.svg"} {
		if info, err := os.Stat(filepath.Join(dir, file)); err != nil || info.Size() == 0 {
			t.Errorf("%s: %v", file, err)
		}
	}
	// Writing a report fails if its directory is not writable.
	if err := Write(filepath.Join(dir, "tables.md", "run"), manifest(), runs["one"](), Beside{}); err == nil {
		t.Error("no error for a directory that cannot be made")
	}
}
