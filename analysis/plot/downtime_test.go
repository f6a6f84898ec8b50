package plot_test

import (
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/plot"
	"nines/analysis/project"
	"nines/testbed/support/golden"
)

func TestDowntime(t *testing.T) {
	messages := golden.Open(t)
	outlook := func(lo, mid, hi project.Figure) project.Outlook {
		return project.Outlook{Lo: lo, Expected: mid, Hi: hi}
	}
	measured, wide := project.Estimate{Value: 90, Lo: 80, Hi: 120}, project.Estimate{Value: 20, Lo: 20, Hi: 2400}
	for name, ps := range map[string][]*project.Projection{
		"two": {
			{System: "raft (3 nodes)", From: 30, To: 18_000, Mid: outlook(60, 90, 1200), Expected: project.Expectation{Estimate: measured, Single: measured}},
			{System: "paxos (3 nodes)", From: 20, To: 2400, Mid: outlook(20, 20, 2400), Expected: project.Expectation{Estimate: wide, Single: wide}},
		},
		"no downtime": {{System: "calm"}},
		"hostile":     {{System: "<b>\x00|" + strings.Repeat("long ", 60), From: 1e-9, To: 1e9, Mid: outlook(0, 1e9, 1e9)}},
	} {
		c := plot.Downtime(ps)
		for _, f := range []plot.Format{plot.Page, plot.Wide, plot.Narrow} {
			svg, err := c.SVG(f)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			wellFormed(t, name, svg)
		}
		png, err := c.PNG(plot.Page)
		if err != nil {
			t.Fatal(err)
		}
		notBlank(t, name, png)
		if *out != "" {
			keep(t, filepath.Join(*out, "downtime-"+name), []plot.Chart{c})
		}
		if name != "two" {
			continue
		}
		wantValues(t, c.Alt, "raft", "1.5 min", "80 s", "2 min", "5 h", "paxos", "20 s", "20 s", "40 min", "40 min")
		drawn := labelText(svg(t, c, plot.Wide))
		wantValues(t, drawn, "1.5 min", "80 s", "2 min", "20 s", "40 min")
		messages.Check(t, "alt", c.Alt)
		messages.Check(t, "labels", drawn)
	}
}
