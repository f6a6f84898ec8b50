package chaos

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/faultexpr"
	"nines/results/measure/faultrecord"
)

// describeParts returns text such as "pause n1 paused 1s-5s".
func describeParts(parts []bench.FaultPart) string {
	var all []string
	for _, p := range parts {
		text := fmt.Sprintf("%s %s %s %s %v-%v", p.Origin, p.Kind, strings.Join(p.Nodes, " "), p.Effect, p.From, p.To)
		if p.Approximate {
			text += " at most"
		}
		all = append(all, strings.Join(strings.Fields(text), " "))
	}
	return strings.Join(all, "; ")
}

func stepOf(t *testing.T, fault string) Step {
	t.Helper()
	f, err := Parse(fault)
	if err != nil {
		t.Fatal(err)
	}
	return Step{At: s, For: 4 * s, Fault: f}
}

func TestRecordedParts(t *testing.T) {
	for fault, want := range map[string]string{
		`pause({n1, n2}) + mark("drill")`:        "pause n1 n2 paused 1s-5s",
		`mark("pause(n1)")`:                      "",
		"delay(n2 -> n3, 5ms) + crash(leader)":   "delay n2 n3 degraded 1s-5s; crash n1 stopped 1s-5s",
		"one-of(isolate(n2), isolate(n2))":       "isolate n2 cut 1s-5s",
		"pause(n2) for 1s, kill(n3) + stall(n1)": "pause n2 paused 1s-2s; kill n3 stopped 2s-5s; stall n1 degraded 2s-5s",
		"crash-loop(n2, 500ms)":                  "crash-loop n2 unsteady 1s-5s",
		"restart(n2, 1s)":                        "restart n2 stopped 1s-2s",
		"restart(rolling, 1s, wait=process) + at(stop 2, pause(n1) for 500ms)": "restart n1 stopped 1s-2s; restart n2 stopped 2s-3s; " +
			"restart n3 stopped 3s-4s; trigger pause n1 paused 2s-2.5s",
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			v := run(t, f, t.Context(), stepOf(t, fault))[0]
			if got := describeParts(v.Parts); got != want {
				t.Errorf("%s:\n got %s\nwant %s", fault, got, want)
			}
		})
	}
}

func TestPartsRecordTheirDelays(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		parts := run(t, f, t.Context(), stepOf(t, "delay(n2 -> n3, 2s) + slow-sync(n1, 1s)"))[0].Parts
		if link, disk := parts[0], parts[1]; link.LinkDelay != 2*s || !slices.Equal(link.Links, [][2]string{{"n2", "n3"}}) || disk.FsyncDelay != s {
			t.Errorf("got %+v", parts)
		}
	})
}

func TestPartLogFindsBrokenInvariants(t *testing.T) {
	for name, l := range map[string]partLog{
		"not healed":   {active: []activePart{{}}},
		"out of order": {ended: []bench.FaultPart{{From: 2, To: 1, End: 3}}},
	} {
		if l.checkEnded() == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

func TestPartAtAFailpointStartsThere(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.at(2*s, func() {
			f.mu.Lock()
			strike := f.armed["elected"]
			f.mu.Unlock()
			strike(Point{Name: "elected", Node: "n2", Coordinator: "n2"})
		})
		v := run(t, f, t.Context(), stepOf(t, "at(elected, pause(coordinator))"))[0]
		if got, want := describeParts(v.Parts), "pause n2 paused 2s-6s"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestFailedInjectionHasApproximateParts(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.fail = func(what, node string, _ int) error {
			if what == "kill" && node == "n3" {
				return errors.New("refused")
			}
			return nil
		}
		v := run(t, f, t.Context(), stepOf(t, "pause(n1) for 1s, kill({n2, n3}) + stall(n1)"))[0]
		if got, want := describeParts(v.Parts), "pause n1 paused 1s-2s; kill n2 n3 unsteady 2s-2s at most"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestStageFaultsArePartsOfTheirEpisode(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		step := stepOf(t, "kill(n1)")
		step.Episodes, step.Recover, step.Rest, step.Stage = 1, s, s, []Fault{stepOf(t, "pause(n3)").Fault}
		serves := func(time.Duration, []string) bool { return true }
		list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Steps: []Step{step}, Duration: 60 * s, Seed: 1, Health: alwaysHealthy{}, Serves: serves})
		if err != nil {
			t.Fatal(err)
		}
		v := &list[0]
		own := fmt.Sprintf("kill n1 stopped %v-%v", v.Start, v.HealFrom)
		if got, want := describeParts(v.Parts), fmt.Sprintf("stage pause n3 paused %v-%v; %s", v.Staged, v.End, own); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if got := describeParts(faultrecord.Own(v)); got != own {
			t.Errorf("the fault itself has the parts %s, want %s", got, own)
		}
	})
}

// checkDerivedParts compares the parts of an injection with those that follow from the record of an earlier release.
// Each recorded part must be derived exactly, or lie within an approximate one. It returns how many are exact.
func checkDerivedParts(t *testing.T, v bench.Interval) (exact int) {
	t.Helper()
	recorded := slices.Clone(v.Parts)
	for i := range recorded { // the earlier records have no delays
		recorded[i].FsyncDelay, recorded[i].LinkDelay, recorded[i].Links = 0, 0, nil
	}
	v.Parts = nil
	derived := faultrecord.Parts(&v)
	for _, p := range recorded {
		if p.From > p.To || p.To > p.End {
			t.Errorf("%s: the times of %+v are out of order", v.Fault, p)
		}
		covers := func(d bench.FaultPart) bool {
			outside := func(n string) bool { return !slices.Contains(d.Nodes, n) }
			within := d.From <= p.From && p.To <= d.To && !slices.ContainsFunc(p.Nodes, outside)
			return d.Approximate && d.Kind == p.Kind && d.Class() == p.Class() && within
		}
		switch {
		case slices.ContainsFunc(derived, func(d bench.FaultPart) bool { return fmt.Sprint(d) == fmt.Sprint(p) }):
			exact++
		case p.Kind == "restart" && len(v.Operations) == 0: // only the events of a plain restart were recorded
		case !slices.ContainsFunc(derived, covers):
			t.Errorf("%s:\nrecorded %+v\nderived  %+v", v.Fault, p, derived)
		}
	}
	for _, d := range derived {
		certain := !d.Approximate && d.Kind != "restart"
		if certain && !slices.ContainsFunc(recorded, func(p bench.FaultPart) bool { return fmt.Sprint(d) == fmt.Sprint(p) }) {
			t.Errorf("%s:\nderived  %+v\nrecorded %+v", v.Fault, d, recorded)
		}
	}
	return exact
}

func TestEveryKindIsDerivedAsItIsRecorded(t *testing.T) {
	for _, k := range kinds {
		bubble(t, 5, func(t *testing.T, f *fake) {
			v := run(t, f, t.Context(), stepOf(t, k.Example))[0]
			if v.NA == "" && checkDerivedParts(t, v) != len(v.Parts) {
				t.Errorf("%s is derived only approximately", v.Fault)
			}
			if e := faultexpr.Parse(v.Fault); e.String() != v.Fault {
				t.Errorf("%s is read as %s", v.Fault, e)
			}
		})
	}
}

// drawFault returns simultaneous calls, a choice or a sequence, of the kinds that a search draws.
func drawFault(r *Draw) (text string, simultaneous bool) {
	together := func() string {
		var calls []string
		for n := 1 + r.IntN(3); len(calls) < n; {
			if k := kinds[r.IntN(len(kinds))]; k.search.Args != nil && k.shape != noTarget && k.search.Role&RoleMembership == 0 {
				calls = append(calls, k.Name+"("+k.search.Args(r)+")")
			}
		}
		if r.Chance(0.3) {
			calls = slices.Insert(calls, r.IntN(len(calls)+1), `mark("a), kill(n1) + \" for")`)
		}
		return strings.Join(calls, " + ")
	}
	choice := func() string { return "one-of(" + together() + ", " + together() + ")" }
	switch r.IntN(4) {
	case 0:
		return choice(), true
	case 1:
		return together() + " for 1s, " + choice() + ", " + together(), false
	}
	return together(), true
}

func TestDerivedPartsAgreeWithRecordedOnes(t *testing.T) {
	for seed := range testenv.SeedRange(300, 5000) {
		r := &Draw{Rand: stream(seed, 0, 0), Nodes: 5, Unit: 300 * time.Millisecond, Length: s}
		text, simultaneous := drawFault(r)
		fault, err := Parse(text)
		step := Step{At: s, For: 4 * s, Fault: fault}
		if err != nil || len(step.Problems(60*s)) > 0 {
			continue
		}
		bubble(t, 5, func(t *testing.T, f *fake) {
			v := run(t, f, t.Context(), step)[0]
			if v.NA != "" || v.Error != "" {
				return
			}
			inexact := func(p bench.FaultPart) bool { return p.Kind == "restart" || p.Kind == transferName }
			if exact := checkDerivedParts(t, v); simultaneous && exact != len(v.Parts) && !slices.ContainsFunc(v.Parts, inexact) {
				t.Errorf("seed %d: %s is derived only approximately", seed, v.Fault)
			}
			if e := faultexpr.Parse(v.Fault); e.String() != v.Fault {
				t.Errorf("seed %d: %s is read as %s", seed, v.Fault, e)
			}
		})
	}
}
