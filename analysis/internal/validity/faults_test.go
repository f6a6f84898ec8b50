package validity

import (
	"fmt"
	"strings"
	"testing"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/internal/test/golden"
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
