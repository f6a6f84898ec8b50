package compare

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/threshold"
	"nines/testbed/support/golden"
)

func TestMetricsAreFoundByName(t *testing.T) {
	for _, m := range Metrics() {
		for _, name := range []string{m.Name, metric.ID(m.Name).Short()} {
			if found, err := FindMetric(name); err != nil || found.Name != m.Name {
				t.Errorf("%s finds %s, %v", name, found.Name, err)
			}
		}
	}
}

// judge evaluates a threshold for the only pair of a comparison.
func judge(t *testing.T, text string, c *Comparison) Judgement {
	t.Helper()
	parsed, err := threshold.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	p := &c.Pairs[0]
	all := parsed.Compare(p.Name, p.B.all, p.A.all)
	if len(all) != 1 {
		t.Fatalf("%s: %+v, want one result", text, all)
	}
	return JudgementOf(all[0])
}

func TestJudge(t *testing.T) {
	messages := golden.Open(t)
	// With eight trials of 110 to 117 against 100 to 107, the shift is -10 and its interval is -13 to
	// -7.
	many := compareRuns(t, run("old", "s", sequence(110, 8)...), run("new", "s", sequence(100, 8)...))
	other := run("new", "s", sequence(100, 8)...)
	for i := range other.Trials {
		other.Trials[i].Summary.Facts.Seed += 100
	}
	reseeded := compareRuns(t, run("old", "s", sequence(110, 8)...), other)
	risen := compareRuns(t, run("old", "s", sequence(100, 8)...), run("new", "s", sequence(110, 8)...))
	one := compareRuns(t, run("old", "s", 110), run("new", "s", 10))
	three := compareRuns(t, run("old", "s", 110, 111, 112), run("new", "s", 10, 11, 12))
	names := map[*Comparison]string{&many: "after a fall", &reseeded: "with other seeds", &risen: "after a rise", &one: "with one trial", &three: "with three trials"}
	for _, x := range []struct {
		of        *Comparison
		condition string
		want      Outcome
		values    string
	}{
		{&many, "throughput >= baseline - 5/s", Broken, "-13 -7"},
		{&many, "throughput >= baseline - 6.9/s", Broken, "-10"},
		{&reseeded, "throughput >= baseline - 7/s", Unjudged, "-7"},
		{&many, "throughput >= baseline - 9.9/s", Broken, "-10"},
		{&reseeded, "throughput >= baseline - 9.9/s", Unjudged, "-10"},
		{&many, "throughput >= baseline - 10/s", Kept, "-10"}, // each trial fell by 10 against the one with its seed
		{&risen, "throughput >= baseline - 5/s", Kept, "+10"},
		{&many, "throughput >= baseline - 5%", Broken, ""},
		{&reseeded, "throughput >= baseline - 8%", Unjudged, "-8.81%"}, // the interval ends at -6.2 %
		{&many, "dropped <= baseline + 0", Kept, "0"},
		{&one, "throughput >= baseline - 5/s", Unjudged, "1 4"},
		{&one, "throughput >= baseline - 500/s", Unjudged, "1"},
		{&three, "throughput >= baseline - 5/s", Unjudged, "3"},
		{&one, "in_doubt_txns <= baseline + 1", Unjudged, ""},
	} {
		j := judge(t, x.condition, x.of)
		if j.Outcome != x.want || j.Pair != "s" {
			t.Fatalf("%s: %+v, want %s", x.condition, j, x.want)
		}
		golden.Check(t, messages, x.condition+" "+names[x.of], j.Why, x.values)
	}
	void := run("new", "s", 110)
	void.Trials[0].Summary.Valid = false
	none := compareRuns(t, run("old", "s", 100), void)
	j := judge(t, "throughput >= baseline - 8/s", &none)
	if j.Outcome != Unjudged {
		t.Errorf("without a trial: %+v", j)
	}
	messages.Check(t, "without a valid trial", j.Why)
}

func TestInfinityIsWorse(t *testing.T) {
	side := func(dir string, p99 float64) Run {
		r := Run{Dir: dir}
		for i := range 4 {
			s := trial("s", i+1, 1)
			s.Response.P99 = analysis.MS(p99)
			r.Trials = append(r.Trials, NewTrial(s, nil))
		}
		return r
	}
	const bound = "response_p99 <= baseline + 10%"
	rises := compareRuns(t, side("old", 5), side("new", math.Inf(1)))
	if j := judge(t, bound, &rises); j.Outcome != Broken {
		t.Errorf("%+v", j)
	}
	same := compareRuns(t, side("old", math.Inf(1)), side("new", math.Inf(1)))
	if j := judge(t, bound, &same); j.Outcome != Unjudged {
		t.Errorf("both infinite: %+v", j)
	}
}
