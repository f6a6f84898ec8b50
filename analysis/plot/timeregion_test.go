package plot_test

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/analysis/plot"
)

// An inline chart marks the areas that show a trial over time. A standalone file does not.
func TestTimeRegions(t *testing.T) {
	all := quickstart()
	system, steps := plot.Systems(all)[0], plot.Steps(all)
	heat, ok := plot.Heat(system, steps)
	if !ok {
		t.Fatal("no map")
	}
	for _, c := range []plot.Chart{heat, plot.EpisodeStrips(all, steps[0])} {
		svg, err := c.Inline(plot.Wide, "wide")
		if err != nil {
			t.Fatal(err)
		}
		if want := fmt.Sprintf(`data-trial="%s" data-from="`, all[0].Facts.Trial); !strings.Contains(string(svg), want) {
			t.Errorf("%s has no %s", c.Name, want)
		}
		if file, err := c.SVG(plot.Page); err != nil || strings.Contains(string(file), "data-trial") {
			t.Errorf("the file of %s has areas, or none was drawn: %v", c.Name, err)
		}
	}
}

// Each text has a fixed length, so that a fallback font does not change the layout.
func TestTextHasFixedLength(t *testing.T) {
	file, err := plot.Percentiles(quickstart()).SVG(plot.Page)
	if err != nil {
		t.Fatal(err)
	}
	texts, fitted := strings.Count(string(file), "<text "), strings.Count(string(file), `<text textLength="`)
	if texts == 0 || fitted != texts || strings.Contains(string(file), `textLength="0"`) {
		t.Errorf("of %d texts %d say how long they are", texts, fitted)
	}
}

// A viewer may have none of the named fonts, and ignore the length of a text.
func TestFileNeedsNoFont(t *testing.T) {
	chart := plot.Percentiles(quickstart())
	chart.Title = "Wide 漢字"
	file, err := chart.SVG(plot.Page)
	if err != nil {
		t.Fatal(err)
	}
	visible := regexp.MustCompile(`<text x=[^>]*>([^<]*)`).FindAllSubmatch(file, -1)
	if len(visible) != 1 || string(visible[0][1]) != chart.Title {
		t.Errorf("these texts use the viewer's fonts, want only the title: %q", visible)
	}
	outlined := regexp.MustCompile(`(?s)scale\(([\d.]+)\)" style="[^"]*">(<defs>[^\n]*|<use [^\n]*)</g>\n<text textLength="([\d.]+)"[^>]*fill-opacity="0"[^>]*font-size:([\d.]+)px[^>]*>([^<]*)`)
	texts := outlined.FindAllStringSubmatch(string(file), -1)
	if want := bytes.Count(file, []byte("<text ")) - 1; len(texts) != want {
		t.Errorf("%d of %d texts are outlined", len(texts), want)
	}
	number := func(s string) float64 {
		x, _ := strconv.ParseFloat(s, 64) // it has only digits
		return x
	}
	use := regexp.MustCompile(`<use xlink:href="#(\w+)" x="(-?\d+)"`)
	for _, m := range texts {
		scale, length, size, text := number(m[1]), number(m[3]), number(m[4]), html.UnescapeString(m[5])
		glyphs := use.FindAllStringSubmatch(m[2], -1)
		if want := utf8.RuneCountInString(strings.ReplaceAll(text, " ", "")); len(glyphs) != want {
			t.Fatalf("%q has %d glyphs, want %d", text, len(glyphs), want)
		}
		last := glyphs[len(glyphs)-1]
		if left := length - scale*number(last[2]); left <= 0 || left > 1.5*size {
			t.Errorf("the last glyph of %q starts %g pt before its end", text, left)
		}
		if !bytes.Contains(file, fmt.Appendf(nil, `<path id="%s" d="M`, last[1])) {
			t.Errorf("the last glyph of %q has no outline", text)
		}
	}
}
