package figure

import (
	"io"
	"os"
	"strings"
	"testing"

	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
)

func charts() ([]plot.Chart, error) { return plot.Tolerance(plottest.Tolerance()), nil }

func TestDrawWritesTheChartAtItsWidth(t *testing.T) {
	t.Chdir(t.TempDir())
	for f, want := range map[Flags]string{
		{Figure: "tolerance-split.svg"}:                              "nodes on the leader",
		{Figure: "tolerance-split.PDF"}:                              "/MediaBox [0 0 240.00 ",
		{Figure: "a.svg", Chart: "tolerance-killed", Width: "84mm"}:  `<svg width="238.11pt"`,
		{Figure: "a.pdf", Chart: "tolerance-killed", Width: "3.3in"}: "/MediaBox [0 0 237.60 ",
	} {
		if err := f.Draw(io.Discard, false, charts); err != nil {
			t.Fatal(err)
		}
		if data, err := os.ReadFile(f.Figure); err != nil || !strings.Contains(string(data), want) {
			t.Errorf("%+v: the file lacks %q (%v)", f, want, err)
		}
	}
}

func TestDrawRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, err := range []error{os.Mkdir("charts", 0o755), os.Symlink("charts", "link"), os.WriteFile("manifest.json", nil, 0o644)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for f, want := range map[Flags]string{
		{Width: "page"}:                        "--figure figure.pdf",
		{Figure: "report.html"}:                ".pdf or .svg",
		{Figure: "a.pdf"}:                      "tolerance-split (",
		{Figure: "absent/a.pdf"}:               "existing directory",
		{Figure: "a.pdf", Width: "84"}:         "with its unit",
		{Figure: "a.pdf", Width: "1in"}:        "at least 60mm",
		{Figure: "charts/tolerance-split.svg"}: "belong to a report",
		{Figure: "link/tolerance-split.svg"}:   "belong to a report",
	} {
		if err := f.Draw(io.Discard, false, charts); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", f, err, want)
		}
		if _, err := os.Stat(f.Figure); err == nil {
			t.Errorf("%s was written", f.Figure)
		}
	}
}

func FuzzParseWidth(f *testing.F) {
	for _, text := range []string{"column", "84 mm", "NaNpt", "-3in", "Infcm", "pt"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if width, err := parseWidth(text); err == nil && !(width >= 170 && width <= 1440) {
			t.Errorf("%q is %g points", text, width)
		}
	})
}
