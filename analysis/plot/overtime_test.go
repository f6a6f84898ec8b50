package plot_test

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/roles"
	"nines/analysis/internal/speed"
	"nines/analysis/plot"
	"nines/testbed/support/golden"
)

// chartNamed returns the run's chart with the given name.
func chartNamed(t *testing.T, summaries []analysis.Summary, name string) plot.Chart {
	t.Helper()
	for _, c := range allCharts(summaries) {
		if c.Name == name {
			return c
		}
	}
	t.Fatalf("no chart %s", name)
	return plot.Chart{}
}

func svg(t *testing.T, c plot.Chart, f plot.Format) string {
	t.Helper()
	b, err := c.SVG(f)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// Failed requests have their own lane, which is absent if none failed.
func TestHeatShowsFailuresSeparately(t *testing.T) {
	messages := golden.Open(t)
	run := censored()
	failed := chartNamed(t, run, "heat-etcdraft")
	with := labels(svg(t, failed, plot.Wide))
	messages.Check(t, "failures", failed.Caption+"\n"+strings.Join(with, " | "))
	var calm []analysis.Summary
	for _, s := range run {
		s.Heat.Columns = slices.Clone(s.Heat.Columns)
		for i := range s.Heat.Columns {
			s.Heat.Columns[i].Due -= s.Heat.Columns[i].Failed
			s.Heat.Columns[i].Failed = 0
		}
		calm = append(calm, s)
	}
	chart := chartNamed(t, calm, "heat-etcdraft")
	without := labels(svg(t, chart, plot.Wide))
	if len(without) >= len(with) {
		t.Errorf("without failures the labels are %q, and with failures %q", without, with)
	}
	messages.Check(t, "no failures", chart.Caption+"\n"+strings.Join(without, " | "))
}

// A narrow chart merges columns, and its legend counts the merged cells.
func TestHeatLegendCountsWhatIsDrawn(t *testing.T) {
	messages := golden.Open(t)
	s := quickstart()[1:2]
	s[0].Heat = speed.Heat{BinMS: 100, PerDecade: 8, Columns: make([]speed.HeatColumn, 200)}
	for i := range 2 {
		s[0].Heat.Columns[i] = speed.HeatColumn{Due: 7, Row: 20, Counts: []uint32{7}}
	}
	c := chartNamed(t, s, "heat-etcdraft")
	for most, f := range map[string]plot.Format{"7": plot.Wide, "14": plot.Narrow} {
		all := labels(svg(t, c, f))
		i := slices.IndexFunc(all, regexp.MustCompile(`\b1\b.*\b`+most+`\b`).MatchString)
		if i < 0 {
			t.Fatalf("no label has the range from 1 to %s: %q", most, all)
		}
		messages.Check(t, "up to "+most, all[i])
	}
}

// A heat map stays below 200 kB in every format, even for an hour-long trial.
func TestHeatIsSmall(t *testing.T) {
	for name, run := range map[string][]analysis.Summary{"hour": hour(), "quickstart": quickstart()} {
		for _, c := range allCharts(run) {
			if !strings.HasPrefix(c.Name, "heat-") {
				continue
			}
			for _, f := range []plot.Format{plot.Page, plot.Wide, plot.Narrow} {
				if n := len(svg(t, c, f)); n > 200_000 {
					t.Errorf("%s of %s: %d bytes", c.Name, name, n)
				}
			}
		}
	}
}

// A trial without timed requests or roles still gets the other charts.
func TestChartsWithoutHeatMapsOrRoles(t *testing.T) {
	messages := golden.Open(t)
	run := quickstart()
	with := len(allCharts(run))
	for i := range run {
		run[i].Heat, run[i].Roles = speed.Heat{}, nil
	}
	charts := allCharts(run)
	if len(charts) != with-3 {
		t.Errorf("%d charts, and %d with maps of three systems", len(charts), with)
	}
	caption := chartNamed(t, run, "throughput-etcdraft").Caption
	if caption == chartNamed(t, quickstart(), "throughput-etcdraft").Caption {
		t.Errorf("the caption explains lanes that are not there: %s", caption)
	}
	messages.Check(t, "caption", caption)
}

// Each node has a lane, and the legend lists only the roles that occur.
func TestRoleLanes(t *testing.T) {
	messages := golden.Open(t)
	run := quickstart()
	with := labels(svg(t, chartNamed(t, run, "throughput-etcdraft"), plot.Wide))
	wantValues(t, strings.Join(with, " "), "n1", "n2", "n3")
	messages.Check(t, "with isolation", strings.Join(with, " | "))
	for i := range run {
		run[i].Roles = slices.Clone(run[i].Roles)
		for j := range run[i].Roles {
			run[i].Roles[j].Cut = nil
		}
	}
	without := labels(svg(t, chartNamed(t, run, "throughput-etcdraft"), plot.Wide))
	if len(without) != len(with)-1 {
		t.Errorf("without isolation the labels are %q, want one fewer than %q", without, with)
	}
	messages.Check(t, "without isolation", strings.Join(without, " | "))
}

// These match the SVG styles of full and partial isolation.
var (
	ground = regexp.MustCompile(`fill:#B32217;fill-opacity:0.2196`)
	edge   = regexp.MustCompile(`stroke:#B42318;stroke-width:0.9"`)
	dashes = regexp.MustCompile(`stroke:#B42318;stroke-width:0.9;stroke-dasharray`)
)

// Full isolation has a background and two edges, and partial isolation has a dashed edge. The legend and
// the caption mention only the kinds that occur.
func TestRoleLanesShowIsolation(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name        string
		cuts        []roles.RoleCut
		off, partly int // periods of full and partial isolation in the lane
	}{
		{"none", nil, 0, 0},
		{"cut off", []roles.RoleCut{{From: 1000, To: 3000}}, 1, 0},
		{"partly", []roles.RoleCut{{From: 1000, To: 3000, Partly: true}}, 0, 1},
		{"one after the other", []roles.RoleCut{{From: 1000, To: 2000, Partly: true}, {From: 2000, To: 3000}, {From: 5000, To: 6000, Partly: true}}, 1, 2},
		{"at once, as an earlier version has it", []roles.RoleCut{{From: 1000, To: 3000}, {From: 2000, To: 4000}, {From: 2500, To: 3500}}, 2, 0},
	} {
		run := quickstart()[1:2]
		run[0].Windows.Ops = nil // the worst-window strip uses the same fill
		run[0].Roles = []analysis.NodeRoles{{Node: "n1", Spans: []analysis.RoleSpan{{To: 20_000, Role: analysis.RoleFollows}}, Cut: c.cuts}}
		chart := chartNamed(t, run, "throughput-etcdraft")
		s := svg(t, chart, plot.Wide)
		count := func(r *regexp.Regexp) int { return len(r.FindAllString(s, -1)) }
		off, partly := c.off, c.partly
		if off > 0 {
			off++ // the legend's swatch adds one match
		}
		if partly > 0 {
			partly++
		}
		if count(ground) != off || count(edge) != 2*off || count(dashes) != partly {
			t.Errorf("%s: %d grounds, %d edges and %d that are dashed, want %d, %d and %d", c.name, count(ground), count(edge), count(dashes), off, 2*off, partly)
		}
		messages.Check(t, c.name, chart.Caption+"\n"+labelText(s))
	}
}

// The lane of a constantly flapping link is downsampled, but a brief full isolation remains visible.
func TestRoleLanesOfAFlakyLink(t *testing.T) {
	run := quickstart()[1:2]
	var cuts []roles.RoleCut
	for at := analysis.MS(0); at < 20_000; at++ {
		cuts = append(cuts, roles.RoleCut{From: at, To: at + 0.5, Partly: at != 10_000})
	}
	run[0].Windows.Ops = nil
	run[0].Roles = slices.Clone(run[0].Roles)
	for i := range run[0].Roles {
		run[0].Roles[i].Cut = cuts
	}
	s := svg(t, chartNamed(t, run, "throughput-etcdraft"), plot.Wide)
	if len(s) > 100_000 {
		t.Errorf("%d bytes", len(s))
	}
	if n, lanes := len(ground.FindAllString(s, -1)), len(run[0].Roles); n != lanes+1 {
		t.Errorf("the nodes that were cut off for a moment are drawn %d times, of %d", n, lanes)
	}
}

// The lane of a node that constantly changes role is downsampled, but a rare role remains visible.
func TestRoleLanesOfAFlappingNode(t *testing.T) {
	run := quickstart()[1:2]
	run[0].Roles = slices.Clone(run[0].Roles)
	spans := &run[0].Roles[0].Spans
	*spans = nil
	const n = 40_000
	for i := range n {
		role := analysis.RoleFollows
		switch {
		case i == n/2:
			role = analysis.RoleDown
		case i%2 == 1:
			role = analysis.RoleNoLeader
		}
		*spans = append(*spans, analysis.RoleSpan{From: analysis.MS(i) / 2, To: analysis.MS(i+1) / 2, Role: role})
	}
	b := []byte(svg(t, chartNamed(t, run, "throughput-etcdraft"), plot.Wide))
	if len(b) > 300_000 {
		t.Errorf("%d bytes", len(b))
	}
	run[0].Roles = run[0].Roles[:1]
	b = []byte(svg(t, chartNamed(t, run, "throughput-etcdraft"), plot.Wide))
	if n := bytes.Count(b, []byte("#B42318")); n < 2 { // one match is the legend's swatch
		t.Errorf("the node that was down for a moment is drawn %d times", n)
	}
}
