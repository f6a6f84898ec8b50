package plot_test

import (
	"fmt"
	"strings"
	"testing"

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
