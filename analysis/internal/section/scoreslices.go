package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
	"nines/internal/comparison/scorecard"
	"nines/internal/measurement/slicerecord"
)

// scoreMachines names the machine of a scorecard, or the machines of its slices.
func scoreMachines(c *scorecard.Card) Message {
	if len(c.Slices) == 0 {
		m := c.Machine
		return Message{Label: "Machine", Text: fmt.Sprintf("%s of %s, shared by the load and all local nodes; nines %s.",
			humanize.Count(m.Cores, "core"), m.CPU, Version(c.Versions))}
	}
	return Message{Label: "Machines", Text: fmt.Sprintf("%s. On each, the load and all local nodes shared the cores; nines %s.",
		slicerecord.Describe(c.Slices), Version(c.Versions))}
}

// missingSlices says which slices a merged scorecard lacks, and which steps with them.
func missingSlices(c *scorecard.Card) []Message {
	sentences := slicerecord.Gaps(c.Slices)
	if sentences == nil {
		return nil
	}
	var lacking []string
	for i := range c.Rows {
		r := &c.Rows[i]
		steps := slices.DeleteFunc(slices.Clone(r.Planned), func(name string) bool {
			step := r.Steps.ByName()[name]
			return step == nil || len(step.Trials) > 0
		})
		switch len(steps) {
		case 0:
		case len(r.Planned):
			lacking = append(lacking, r.System)
		default:
			lacking = append(lacking, fmt.Sprintf("%s (%s)", r.System, strings.Join(steps, ", ")))
		}
	}
	if lacking != nil {
		sentences = append(sentences, "There are no results for "+humanize.All(lacking)+". The comparisons cover only what was measured.")
	}
	return []Message{{Severity: view.Warning, Label: "Incomplete", Text: strings.Join(sentences, " ")}}
}

// unequalMachines warns if the steps in real time of a merged scorecard ran on different models. Virtual time is the same on all.
func unequalMachines(c *scorecard.Card) []Message {
	var models []string
	steps := make(map[string][]string)
	for i := range c.Rows {
		r := &c.Rows[i]
		var own []string
		names := make(map[string][]string)
		for _, name := range r.Planned {
			if step := r.Steps.ByName()[name]; step != nil && len(step.Trials) > 0 && !step.Trials[0].Facts.Virtual {
				model := slicerecord.Model(step.Machine)
				own, names[model] = appendNew(own, model), append(names[model], name)
			}
		}
		for _, model := range own {
			what := r.System
			if len(own) > 1 {
				what += " (" + strings.Join(names[model], ", ") + ")"
			}
			models, steps[model] = appendNew(models, model), append(steps[model], what)
		}
	}
	if len(c.Slices) == 0 || len(models) < 2 {
		return nil
	}
	var phrases []string
	for _, model := range models {
		phrases = append(phrases, humanize.All(steps[model])+" on "+model)
	}
	return []Message{{Severity: view.Warning, Label: "Unequal machines", Text: "The steps in real time ran on different machines: " +
		strings.Join(phrases, "; ") + ". A difference in speed or downtime between these groups may be due to their machines."}}
}
