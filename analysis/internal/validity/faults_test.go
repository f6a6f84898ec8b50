package validity

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/testbed/support/golden"
)

// With many faults, their checks are not listed individually, but each injection must still have an effect.
func TestManyFaults(t *testing.T) {
	messages := golden.Open(t)
	const last = "fault f"
	find := func(s Result) (g Gate) {
		for _, x := range s.Gates {
			if strings.HasPrefix(x.Name, "fault") {
				if g.Name != "" {
					t.Errorf("gates %q and %q", g.Name, x.Name)
				}
				g = x
			}
		}
		return g
	}
	s := analyze(recordtest.ThirtyEpisodes())
	g := find(s)
	if g.Name != last || !g.Pass || g.Warn {
		t.Errorf("got %+v", g)
	}
	messages.Check(t, "all took effect", g.Saw)
	in := recordtest.ThirtyEpisodes()
	in.Samples = nil // only the evidence decides whether a fault took effect
	in.Faults[6].Evidence, in.Faults[9].Evidence = "", ""
	g = find(analyze(in))
	wants(t, "two without evidence", g, warns)
	recordtest.WantNumbers(t, g.Saw, "28", "30", "7")
	messages.Check(t, "two without evidence", g.Saw)
	in.Faults = in.Faults[:record.ManyFaults]
	var names []string
	for _, g := range analyze(in).Gates {
		if strings.HasPrefix(g.Name, "fault") {
			names = append(names, fmt.Sprint(g.Name, g.Warn))
		}
	}
	if len(names) != record.ManyFaults || names[6] != "fault 7 ftrue" || names[7] != "fault 8 ffalse" {
		t.Errorf("gates of few: %q", names)
	}
}

// Such a fault would otherwise be reported as one that caused no downtime.
func TestInjectionAfterTheLoad(t *testing.T) {
	for _, delay := range []time.Duration{-time.Second, 0, time.Second} {
		in := recordtest.Offered(nil)
		f := &in.Faults[0]
		f.For = time.Second
		f.Start = in.Facts.Duration + delay
		f.HealFrom = f.Start + f.For
		f.End = f.HealFrom
		gates := analyze(in).Gates
		g := gates[slices.IndexFunc(gates, func(g Gate) bool { return g.Name == "fault 1 f" })]
		if g.Pass != (delay < 0) {
			t.Errorf("injected %v after the end: %+v", delay, g)
		}
	}
}

func TestFullDiskWithoutEffectNamesTheCause(t *testing.T) {
	in := recordtest.StallTrial()
	in.Faults[0].Fault, in.Faults[0].Evidence = "disk-full(n3)", ""
	gates := analyze(in).Gates
	if !slices.ContainsFunc(gates, func(g Gate) bool { return !g.Pass && strings.Contains(g.Do, "need more space") }) {
		t.Errorf("%+v", gates)
	}
}
