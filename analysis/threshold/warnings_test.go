package threshold

import (
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/metric"
	"nines/results"
	"nines/testbed/support/golden"
)

func TestLikelyMistakesArePointedOut(t *testing.T) {
	messages := golden.Open(t)
	facts := results.Facts{System: "a", Duration: time.Minute, Rate: 100, Probe: 100 * time.Millisecond, Kind: results.WatchKind, MinOutage: time.Second, Nodes: []string{"n1"}}
	trials := []PlannedTrial{{Facts: facts, Faults: []string{"kill(leader)"}, Injections: 9}}
	for text, mistaken := range map[string]bool{
		"gap_max < 5s":                     false,
		"write_downtime <= baseline + 10%": false,
		"gap_max > 5s":                     true,
		"verdict = illegal":                true,
		"gap_max <= 200ms":                 true,
		"any_outage_max <= 200ms":          true,
		"write_downtime >= baseline - 10%": true,
	} {
		c, err := Parse(text)
		if said := c.Warnings(trials); err != nil || (len(said) > 0) != mistaken {
			t.Errorf("%s: got %q, %v", text, said, err)
		} else if mistaken {
			messages.Check(t, text, strings.Join(said, "\n"))
		}
	}
}

// A user who copies a heading of the summary into a threshold gets the metric, or is told its name.
func TestHeadingsLeadToTheirMetrics(t *testing.T) {
	for _, m := range metric.All() {
		for _, heading := range []string{m.Label, strings.ReplaceAll(m.Label, " ", "_")} {
			if _, err := parseTerm(heading); err != nil && !strings.Contains(err.Error(), m.ID.Short()) {
				t.Errorf("%s does not lead to %s: %v", heading, m.ID, err)
			}
		}
	}
}
