package report

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/plot/plottest"
)

// losing is the quickstart with probes that write each key once, of which a killed leader of
// hashiraft takes some along.
func losing() []analysis.Summary {
	all := plottest.Quickstart()
	for i := range all {
		all[i].Episodes = slices.Clone(all[i].Episodes)
		for j := range all[i].Episodes {
			w := &analysis.Writes{Acknowledged: 612, Reads: 600}
			if all[i].Facts.System == "hashiraft" && j == 0 {
				w.Lost = 34
			}
			all[i].Episodes[j].Writes = w
		}
	}
	return all
}

// The picture has lost writes beside the outage, and no room for them where there are none.
func TestLostWritesInThePicture(t *testing.T) {
	for run, lost := range map[string]bool{"losing": true, "quickstart": false} {
		b := boardOf(runs[run]())
		if b.Wide != lost {
			t.Errorf("%s: a column for lost writes: %v", run, b.Wide)
		}
		for _, p := range b.Panels {
			for _, bar := range p.Bars {
				want := "none"
				if bar.System == "hashiraft" && strings.HasPrefix(p.Title, "kill") {
					want = "34 of 612"
				}
				if p.Lost && bar.Why == "" && bar.Lost != want {
					t.Errorf("%s, %s: lost %q, want %q", p.Title, bar.System, bar.Lost, want)
				}
			}
		}
	}
}

// Who is surely behind is not said to be close.
func TestTie(t *testing.T) {
	c := contest{systems: []contestant{{name: "a"}, {name: "b"}, {name: "c"}}, rivals: []bool{true, true, true}}
	about := func(values ...float64) (all []measure) {
		for _, v := range values {
			all = append(all, measure{value: v, lo: v - 10, hi: v + 10})
		}
		return all
	}
	for _, x := range []struct {
		figures [][]measure
		want    string
	}{
		{[][]measure{about(100, 200, 105), about(105, 200, 100)}, "a and c, too close"},
		{[][]measure{about(100, 200, 105), about(100, 105, 200)}, "no clear winner"},
		{[][]measure{about(100, 110, 105)}, "no clear winner"},
	} {
		if got := c.tie(x.figures); !strings.HasPrefix(got, x.want) {
			t.Errorf("%v: %q, want %q", x.figures, got, x.want)
		}
	}
}

// The first words say who was out for the shortest time, and who was the fastest, as far as that is certain.
func TestGist(t *testing.T) {
	for run, want := range map[string]string{
		"quickstart": `^Shortest outage: hashiraft, 940 ms under kill\(leader\) 4 s; etcdraft, 1\.30 s under partition\(leader \| rest\) 4 s\.
Fastest: single \(p50 551 µs, p99 1\.10 ms\)\.$`,
		"one": `^$`,
	} {
		if got := strings.Join(boardOf(runs[run]()).Gist, "\n"); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: %q, want %q", run, got, want)
		}
	}
}

// Of many faults those that harmed nobody are named, and have no panel.
func TestHarmlessFaults(t *testing.T) {
	all := crowd(2, 6, 1, 1, "sys%d")
	for i := range all {
		all[i].Episodes = slices.Clone(all[i].Episodes)
		e := &all[i].Episodes[1]
		e.Out, e.OutReads, e.OutWrites = analysis.Stretches{}, analysis.Stretches{}, analysis.Stretches{}
		e.Inject.Gap, e.Heal.Gap = analysis.Outage{}, analysis.Outage{}
	}
	b := boardOf(all)
	fault := ordeals(all)[1].fault
	if text := strings.Join(b.Gist, "\n"); !strings.Contains(text, "No outage was seen under "+fault+".") {
		t.Errorf("%s is not in: %s", fault, text)
	}
	if slices.ContainsFunc(b.Panels, func(p panel) bool { return p.Fault == fault }) {
		t.Errorf("%s has a panel", fault)
	}
}

// The outage of one node's keys is not left to be read as that of all.
func TestOwners(t *testing.T) {
	for run, want := range map[string]bool{"commit": true, "quickstart": false} {
		if gist := boardOf(runs[run]()).Gist; strings.Contains(strings.Join(gist, " "), ofOwners) != want {
			t.Errorf("%s: %q", run, gist)
		}
	}
}
