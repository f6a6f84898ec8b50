package report

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/analysis/compare"
	"nines/analysis/plot"
	"nines/analysis/scorecard"
	"nines/results"
)

func chartsOfEveryKind(t *testing.T) map[string][]plot.Chart {
	t.Helper()
	a, b := syntheticRun("a", 6, 1), syntheticRun("b", 6, 1.3)
	c, err := compare.Usual().Runs(a, b)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string][]plot.Chart{
		"compare":    ComparisonCharts(&c, a, b)[:2],
		"search":     {plot.Saturation(singleSystemSearch())},
		"projection": {plot.Downtime(projections(t))},
		"scorecard":  ScorecardCharts(&scorecard.Card{Rows: []scorecard.Row{scoredRow("raft", 5000, 1), scoredRow("paxos", 5200, 1)}}),
	}
	for _, name := range []string{"quickstart", "censored", "blocking", "tolerance", "hostile", "campaign", "timeouts", "checkpoint", "losing", "crowd", "empty"} {
		all[name] = Charts(manifest(), runs[name]())
	}
	return all
}

// A textBox is the extent of a text in an SVG file, from its baseline to the top of its capitals.
type textBox struct {
	text                     string
	left, right, bottom, top float64
}

var (
	svgText    = regexp.MustCompile(`<text textLength="([^"]+)"[^>]* x="([^"]+)" y="([^"]+)"[^>]*font-size:([\d.]+)px[^>]*>([^<]*)`)
	svgViewBox = regexp.MustCompile(`viewBox="0 0 (\S+) (\S+)"`)
)

// textFlaws returns the texts that are clipped, tiny or on top of another.
func textFlaws(svg string) (flaws []string) {
	number := func(s string) float64 {
		x, _ := strconv.ParseFloat(s, 64)
		return x
	}
	const rounding = 0.2
	page := svgViewBox.FindStringSubmatch(svg)
	var boxes []textBox
	for _, m := range svgText.FindAllStringSubmatch(svg, -1) {
		x, y, size := number(m[2]), -number(m[3]), number(m[4])
		b := textBox{m[5], x + rounding, x + number(m[1]) - rounding, y, y + 0.75*size}
		if b.left < 0 || b.right > number(page[1]) || b.bottom < 0.2*size || b.top > number(page[2]) || size < 8 {
			flaws = append(flaws, b.text+" is clipped or tiny")
		}
		for _, o := range boxes {
			if b.left < o.right && o.left < b.right && b.bottom < o.top && o.bottom < b.top {
				flaws = append(flaws, b.text+" overlaps "+o.text)
			}
		}
		boxes = append(boxes, b)
	}
	if boxes == nil {
		return []string{"there is no text"}
	}
	return flaws
}

func TestFiguresHaveLegibleText(t *testing.T) {
	for run, charts := range chartsOfEveryKind(t) {
		for _, c := range charts {
			for _, width := range []float64{170, 240, 450} {
				svg := rendered(c.SVG(plot.Paper(width))).text(t)
				if flaws := textFlaws(svg); flaws != nil {
					t.Errorf("%s of %s at %g pt: %q", c.Name, run, width, flaws)
				}
				if strings.Contains(svg, html.EscapeString(c.Title)) {
					t.Errorf("%s of %s has its title", c.Name, run)
				}
			}
		}
	}
}

func TestChartsEmbedTheirFontOrHaveAFallback(t *testing.T) {
	for _, c := range Charts(manifest(), quickstart()) {
		svg := rendered(c.SVG(plot.Page)).text(t)
		if strings.Count(svg, "<text ") != strings.Count(svg, ",sans-serif;") {
			t.Errorf("%s has text without a fallback", c.Name)
		}
		pdf := rendered(c.PDF(plot.Paper(240))).text(t)
		if fonts := strings.Count(pdf, "/Subtype /Type0"); fonts == 0 || fonts != strings.Count(pdf, "/FontFile2") {
			t.Errorf("%s does not embed its %d fonts", c.Name, fonts)
		}
	}
}

func TestLinesOfAFigureDifferInGrey(t *testing.T) {
	const systems = plot.ManySystems
	svg := rendered(plot.Percentiles(largeRun(systems, 1, 1, 1, "sys%d")).SVG(plot.Paper(240))).text(t)
	styles := regexp.MustCompile(`stroke-width:1\.9[^"]*`).FindAllString(svg, -1)
	slices.Sort(styles)
	if styles = slices.Compact(styles); len(styles) != systems {
		t.Errorf("%d systems have the lines %q", systems, styles)
	}
}

func TestStaleChartsAreRemoved(t *testing.T) {
	dir := t.TempDir()
	current, stale := plot.Percentiles(quickstart()), plot.Gaps(quickstart())
	if err := writeCharts(dir, []plot.Chart{current, stale}); err != nil {
		t.Fatal(err)
	}
	path := func(name string) string { return filepath.Join(dir, results.ChartsDir, name) }
	for _, name := range []string{"gaps.png", "gaps.pdf", "mine.svg", "mine.png"} {
		if err := os.WriteFile(path(name), []byte("<svg/>"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := writeCharts(dir, []plot.Chart{current}); err != nil {
		t.Fatal(err)
	}
	for name, kept := range map[string]bool{
		"gaps.svg": false, "gaps.png": false, "gaps.pdf": true, "mine.svg": true, "mine.png": true, current.Name + ".svg": true,
	} {
		if _, err := os.Stat(path(name)); (err == nil) != kept {
			t.Errorf("%s: %v, want it kept: %t", name, err, kept)
		}
	}
}

// Reads may go on while writes fail, so the full outages alone could flatter a system.
func TestGapsHasWriteDowntimeAndLostWrites(t *testing.T) {
	mustSay(t, plot.Gaps(lostWritesRun()).Alt, "hashiraft", "write downtime", "lost writes: 34 of 612")
}
