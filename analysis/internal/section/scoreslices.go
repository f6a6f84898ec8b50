package section

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
	"nines/results"
)

// scoreMachines names the machine of a scorecard, or the machines of its slices.
func scoreMachines(c *scorecard.Card) Message {
	if len(c.Slices) == 0 {
		m := c.Machine
		return Message{Label: "Machine", Text: fmt.Sprintf("%s of %s, shared by the load and all local nodes; nines %s.",
			humanize.Count(m.Cores, "core"), m.CPU, Version(c.Versions))}
	}
	return Message{Label: "Machines", Text: fmt.Sprintf("%s. On each, the load and all local nodes shared the cores; nines %s.",
		results.DescribeSlices(c.Slices), Version(c.Versions))}
}

// unequalMachines warns if the trials in real time of a merged scorecard ran on several kinds of machine.
func unequalMachines(c *scorecard.Card) []Message {
	var kinds []string
	measured := make(map[string][]string) // what ran on each kind
	for i := range c.Rows {
		own, steps := stepsByMachine(&c.Rows[i])
		for _, kind := range own {
			what := c.Rows[i].System
			if len(own) > 1 {
				what += " (" + strings.Join(steps[kind], ", ") + ")"
			}
			kinds = appendNew(kinds, kind)
			measured[kind] = append(measured[kind], what)
		}
	}
	if len(c.Slices) == 0 || len(kinds) < 2 {
		return nil
	}
	var phrases []string
	for _, kind := range kinds {
		phrases = append(phrases, humanize.All(measured[kind])+" on "+kind)
	}
	return []Message{{Severity: view.Warning, Label: "Unequal machines", Text: "The steps in real time ran on different machines: " +
		strings.Join(phrases, "; ") + ". A difference in speed or downtime between these groups may be due to their machines."}}
}

// stepsByMachine returns the kinds of machine that ran a system's trials in real time, and the steps on each.
func stepsByMachine(r *scorecard.Row) (kinds []string, steps map[string][]string) {
	steps = make(map[string][]string)
	byName := r.Steps.ByName()
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		for _, on := range results.MachineKinds(view.Of(byName[name].Trials).Facts()) {
			kind := on.Kind()
			kinds = appendNew(kinds, kind)
			steps[kind] = append(steps[kind], name)
		}
	}
	return kinds, steps
}
