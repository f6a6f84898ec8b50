package downtime

import (
	"encoding/json"
	"math"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

func TestPlannedDuration(t *testing.T) {
	for _, c := range []struct {
		in   bench.Interval
		want number.MS
	}{
		{bench.Interval{For: 3 * time.Second, Injected: 1, HealFrom: 9 * time.Second}, 3000},
		{bench.Interval{Injected: time.Second, HealFrom: 4*time.Second + 7*msec}, 3000},
		{bench.Interval{Injected: time.Second, HealFrom: 2*time.Second + 503*msec}, 1500},
		{bench.Interval{Injected: time.Second, HealFrom: time.Second}, 0},
		{bench.Interval{Injected: time.Second}, 0},
	} {
		if got := plannedDuration(c.in); got != c.want {
			t.Errorf("%+v: %v, want %v", c.in, got, c.want)
		}
	}
}

// Missing values survive a JSON round trip.
func TestEpisodeJSON(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second))
	in.Faults[0].End = 9600 * msec
	want := analyze(in).Episodes[0]
	b, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	var got Episode
	if err := json.Unmarshal(b, &got); err != nil {
		t.Fatal(err)
	}
	again, err := json.Marshal(got)
	if err != nil || string(again) != string(b) || !math.IsNaN(got.Lasting.Share) || !math.IsNaN(float64(got.Out.Total)) {
		t.Errorf("%s\ncomes back as\n%s (%v)", b, again, err)
	}
}

func TestWindows(t *testing.T) {
	end := 10 * time.Second
	in := recordtest.Probed(2, end, msec, recordtest.Sec(4, 5.2), recordtest.Sec(5.7, 5.8), recordtest.Sec(6, 6.3), recordtest.Sec(9, 9.1))
	in.Faults = []bench.Interval{
		{Fault: "f", Start: 4 * time.Second, HealFrom: 6 * time.Second, End: 6100 * msec},
		{Fault: "n", NA: "no", Start: 6200 * msec},
		{Fault: "g", Start: 8 * time.Second, HealFrom: 8500 * msec, End: 8500 * msec},
	}
	// Node 2 is unavailable for longer than the cluster.
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Node == 1 && s.Due >= 4*time.Second && s.Due < 5500*msec {
			s.Outcome = bench.Unknown
		}
	}
	in.Events = []bench.Event{
		{At: 4500 * msec, Kind: bench.EventNoLeader, Term: 9},
		{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 3},
		{At: 4100 * msec, Node: "n1", Kind: bench.EventLeader, Term: 3}, // a repeated event for the same term
		{At: 5100 * msec, Node: "n2", Kind: bench.EventLeader, Term: 5},
		{At: 4900 * msec, Node: "n2", Kind: bench.EventLeader, Term: 4},
		{At: 9 * time.Second, Node: "n2", Kind: bench.EventLeader, Term: 5},
	}
	e := analyze(in).Episodes
	near := func(what string, got Outage, want number.MS) {
		t.Helper()
		if diff := got.Length - want; diff > 10 || diff < -10 {
			t.Errorf("%s: %+v, want %v ms", what, got, want)
		}
	}
	near("gap on injection", e[0].Inject.Gap, 1200)
	near("gap on healing", e[0].Heal.Gap, 300)
	near("SLO outage on injection", e[0].Inject.SLO, 1200)
	near("SLO outage on healing", e[0].Heal.SLO, 300)
	near("gap of node 2 on injection", e[0].ByNode[1].Inject.Gap, 1500)
	near("gap of node 1 on injection", e[0].ByNode[0].Inject.Gap, 1200)
	near("gap on the second injection", e[2].Inject.Gap, 0)
	near("gap on the second healing", e[2].Heal.Gap, 100)
	if e[0].Detect != 900 || !recordtest.Same(e[2].Detect, number.NaN()) {
		t.Errorf("detected after %v and %v, want 900 and never", e[0].Detect, e[2].Detect)
	}
	// An episode lasts until the next injected fault (8 s) or the end of the trial (10 s).
	if e[0].Until != 8000 || !recordtest.Same(e[1].Until, number.NaN()) || e[2].Until != 10_000 {
		t.Errorf("until %v, %v and %v, want 8000, none and 10000", e[0].Until, e[1].Until, e[2].Until)
	}
	if e[1].NA == "" || !recordtest.Same(e[1].Inject.Gap.Length, number.NaN()) || !recordtest.Same(e[1].Back95, number.NaN()) {
		t.Errorf("the fault that is n/a has figures: %+v", e[1])
	}
}

// A probe in flight at injection was due before the fault, but the SLO outage that starts with it
// belongs to the fault.
func TestInFlight(t *testing.T) {
	in := recordtest.Probed(1, 10*time.Second, 30*msec)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Done > 4*time.Second && s.Due < 5*time.Second {
			s.Done += 80 * msec
		}
	}
	in.Faults = []bench.Interval{{Fault: "f", Start: 4 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
	e := analyze(in).Episodes[0]
	if e.Inject.SLO.Start != 3980 || e.Inject.SLO.Length != 1020 {
		t.Errorf("%+v, want an SLO outage of 1020 ms from 3980 ms", e.Inject)
	}
}
