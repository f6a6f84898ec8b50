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
			mustSay(t, svg, ">"+cell.String()+"<")
		}
	}
	mustSay(t, svg, plot.MarkIllegal.Note())
}

func TestBrowserFollowsACellToItsTimeline(t *testing.T) {
	b := chromium(t)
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
