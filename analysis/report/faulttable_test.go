package report

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/analysis"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
)

func TestFaultTableHasEveryCellInTheTerminal(t *testing.T) {
	for systems, blocks := range map[int]int{6: 1, 10: 2} {
		var out strings.Builder
		if err := Ending(&out, largeRun(systems, 15, 1, 1, "system%d"), View{}); err != nil {
			t.Fatal(err)
		}
		table := between(t, out.String(), "Seconds without", "One injection each")
		if cells := len(regexp.MustCompile(`(?m) \d\.\d\d(!|  |$)`).FindAllString(table, -1)); cells != 15*systems || strings.Count(table, "\nfault ") != blocks {
			t.Errorf("%d systems have %d cells, want them in %d blocks:\n%s", systems, cells, blocks, table)
		}
		for line := range strings.SplitSeq(table, "\n") {
			if utf8.RuneCountInString(line) > render.SummaryWidth {
				t.Errorf("too wide: %s", line)
			}
		}
	}
}

func TestFaultTableShortensTheMarkdown(t *testing.T) {
	if lines := strings.Count(tables(t, "cells"), "\n"); lines > 150 {
		t.Errorf("%d lines", lines)
	}
	mustSay(t, pageOf(t, "cells"), "Every episode")
}

func TestFaultTableLinksToTheReportOfOneSystem(t *testing.T) {
	all := quickstart()
	table := section.FaultTable(view.Of(all).FaultTable(), func(s *analysis.Summary) string { return s.Facts.System + "/report.html" })
	page := rendered(render.RunPage(section.NewReport(manifest(), all[2:]), "")).text(t)
	for _, row := range table.Rows {
		anchor, ok := strings.CutPrefix(row[3].Heat.Link, "hashiraft/report.html#")
		if !ok || strings.Count(page, `id="`+anchor+`"`) != 1 {
			t.Errorf("%s leads nowhere", row[3].Heat.Link)
		}
	}
}

func TestFaultChartAgreesWithTheTable(t *testing.T) {
	all := runs["illegal"]()
	svg := rendered(plot.FaultTable(view.Of(all).FaultTable()).SVG(plot.Page)).text(t)
	for _, row := range render.Format(&tablesIn(all, "fault-table")[0]).Rows {
		for _, cell := range row[1:] {
			mustSay(t, svg, ">"+cell.Main+strings.Trim(cell.Tail, "!~#^° abc")+"<")
		}
	}
	mustSay(t, svg, view.Violated.Note())
}

func TestHeatMapCellHasOneNumber(t *testing.T) {
	page := pageOf(t, "cells")
	cells := regexp.MustCompile(`--shade:[^>]*><a[^>]*>(.*?)</a>`).FindAllStringSubmatch(page, -1)
	if len(cells) == 0 {
		t.Fatal("the page has no heat map")
	}
	number := regexp.MustCompile(`^((&lt;|≥)?[\d.]+|n/[am])[†‡§]?$`)
	for _, cell := range cells {
		if !number.MatchString(cell[1]) {
			t.Errorf("a cell reads %q", cell[1])
		}
	}
	mustSay(t, page, "Good requests during the fault: ")
}

func TestHeatMapDrawsEachTraitDifferently(t *testing.T) {
	drawings := map[string]string{}
	for label, change := range map[string]func(*view.FaultCell){
		"Darker is longer":       func(*view.FaultCell) {},
		"best in its row":        func(c *view.FaultCell) { c.Best = true },
		"did not recover":        func(c *view.FaultCell) { c.Recovered = 0 },
		"did not always recover": func(c *view.FaultCell) { c.Recovered = 1 },
		"most requests failed":   func(c *view.FaultCell) { c.Degraded = true },
		"lost writes":            func(c *view.FaultCell) { c.Lost.Estimate = 1 },
		"no leader":              func(c *view.FaultCell) { c.NoLeader = true },
	} {
		table := view.Of(quickstart()).FaultTable()
		cell := &table.Rows[0].Cells[0]
		cell.Injections, cell.Recovered = 2, 2
		change(cell)
		svg := rendered(plot.FaultTable(table).SVG(plot.Page)).text(t)
		mustSay(t, svg, label)
		_, rows, _ := strings.Cut(svg, ">hashiraft<")
		if other, ok := drawings[rows]; ok {
			t.Errorf("%q is drawn like %q", label, other)
		}
		drawings[rows] = label
	}
}

func TestHeatMapCountsLostWrites(t *testing.T) {
	table := view.Of(quickstart()).FaultTable()
	table.Rows[1].Cells[2].Lost.Estimate = 735
	svg := rendered(plot.FaultTable(table).SVG(plot.Page)).text(t)
	mustSay(t, svg, "hashiraft lost 735 writes")
	if notes := strings.Count(svg, "over all injections"); notes != 1 {
		t.Errorf("%d rows have a count", notes)
	}
}

func followACellToItsTimeline(t *testing.T, b *browser) {
	path := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(path, []byte(pageOf(t, "cells")), 0o644); err != nil {
		t.Fatal(err)
	}
	b.open("file://" + path)
	got := b.eval(`new Promise(done => {
		const link = document.querySelector('.heat tbody tr:nth-child(3) td:last-child a');
		const trial = document.querySelector(link.hash).closest('.trial');
		addEventListener('hashchange', () => done([trial.dataset.system, trial.querySelector('.bands span').textContent.slice(2),
			!trial.closest('details:not([open])'), location.hash.includes('time=')].join(' ')));
		link.click();
	})`)
	if want := "paxos isolate(leader) true true"; got != want {
		t.Errorf("system, fault, opened and zoomed: %v, want %s", got, want)
	}
}
