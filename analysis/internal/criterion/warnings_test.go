package criterion

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/metric"
	"nines/internal/test/golden"
	"nines/results"
)

// What one syntax refuses or warns of, the others point out too.
func TestEveryFormPointsOutTheSameMistakes(t *testing.T) {
	messages := golden.Open(t)
	facts := results.Facts{System: "a", Duration: time.Minute, Rate: 100, Probe: 100 * time.Millisecond, MinOutage: time.Second, Nodes: []string{"n1"}}
	trials := []PlannedTrial{{Facts: facts, Faults: []string{"kill(leader)"}, Injections: 9}}
	for _, c := range []struct {
		threshold, failOn string
		mistaken          bool
	}{
		{"gap_max < 5s", "gap_max < 5s", false},
		{"gap_max <= 5s", "longest gap 5s", false},
		{"write_downtime <= baseline + 10%", "write_downtime +10%", false},
		{"gap_max > 5s", "gap_max > 5s", true},
		{"verdict = illegal", "verdict = illegal", true},
		{"gap_max < 5000", "gap_max < 5000", true},
		{"error_rate < 5", "error_rate < 5", true},
		{"error_rate < 500%", "error_rate < 500%", true},
		{"lost_writes < 1", "lost_writes < 1", true},
		{"throughput > 500", "throughput > 500", true},
		{"out(fault=kill(n9)) < 5s", "out(fault=kill(n9)) < 5s", true},
		{"gap_max <= 200ms", "longest gap 200ms", true},
		{"write_downtime >= baseline - 10%", "write_downtime -10%", true},
		{"write_downtime <= baseline + 5", "write_downtime +5", true},
		{"throughput >= baseline - 100%", "throughput -100%", true},
		{"success_ratio >= baseline - 5", "success_ratio -5", true},
	} {
		for i, text := range []string{c.threshold, c.failOn} {
			failOn := i == 1
			said := Warnings(text, failOn, trials)
			if parsed, _, err := parseAny(text, failOn); err != nil {
				said = append(said, err.Error())
			} else if err := parsed.CheckBound(); err != nil {
				said = append(said, err.Error())
			} else if err := parsed.Check(trials); err != nil && !(failOn && parsed.Baseline) { // compare has no planned trials
				said = append(said, err.Error())
			}
			if (len(said) > 0) != c.mistaken {
				t.Errorf("%s, as --fail-on: %v: got %q", text, failOn, said)
			} else if c.mistaken {
				messages.Check(t, fmt.Sprint([]string{"--threshold ", "--fail-on "}[i], text), strings.Join(said, "\n"))
			}
		}
	}
}

// A user who copies a heading of the summary into a threshold gets the metric, or is told its name.
func TestHeadingsLeadToTheirMetrics(t *testing.T) {
	for _, m := range metric.All() {
		for _, heading := range []string{m.Label, strings.ReplaceAll(m.Label, " ", "_")} {
			if _, err := parseTerm(heading, Threshold); err != nil && !strings.Contains(err.Error(), m.ID.Short()) {
				t.Errorf("%s does not lead to %s: %v", heading, m.ID, err)
			}
		}
	}
}
