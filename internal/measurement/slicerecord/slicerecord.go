// Package slicerecord has what explore.json and scorecard.json record about slices: where each ran, and whether it finished.
package slicerecord

import (
	"fmt"
	"slices"
	"strings"

	"nines/internal/base/humanize"
	"nines/internal/base/slicing"
	"nines/results"
)

// A Record describes one slice.
type Record struct {
	Slice    slicing.Slice     `json:"slice"`
	Complete bool              `json:"complete"`
	Machines []results.Machine `json:"machines,omitempty"` // several if it was continued elsewhere, and none if it is missing
}

// IsMissing reports whether the slice was not among those that were merged.
func (r Record) IsMissing() bool { return len(r.Machines) == 0 }

// Begin notes that the slice starts or continues on a machine.
func (r *Record) Begin(on results.Machine) {
	r.Complete = false
	if last := len(r.Machines) - 1; last < 0 || r.Machines[last].Host != on.Host || Model(r.Machines[last]) != Model(on) {
		r.Machines = append(r.Machines, on)
	}
}

// Model describes what makes machines equal or unequal in speed.
func Model(m results.Machine) string { return m.OfTrial().Kind() }

// All returns a record for each of count slices. Those that are not among the present ones are missing.
func All(count int, present []Record) []Record {
	all := make([]Record, count)
	for i := range all {
		all[i].Slice = slicing.Slice{Index: i + 1, Count: count}
	}
	for _, r := range present {
		all[r.Slice.Index-1] = r
	}
	return all
}

// most is how many slices or hosts a sentence lists.
const most = 12

// Gaps returns a sentence for the missing slices and one for the incomplete ones, as far as there are any.
func Gaps(all []Record) (sentences []string) {
	var missing, incomplete []string
	for _, r := range all {
		switch {
		case r.IsMissing():
			missing = append(missing, r.Slice.String())
		case !r.Complete:
			incomplete = append(incomplete, r.Slice.String())
		}
	}
	say := func(names []string, one, several string) {
		switch {
		case len(names) == 1:
			sentences = append(sentences, fmt.Sprintf("Slice %s %s.", names[0], one))
		case len(names) > 1:
			sentences = append(sentences, fmt.Sprintf("Slices %s %s.", humanize.Some(names, most), several))
		}
	}
	say(missing, "is missing", "are missing")
	say(incomplete, "did not finish", "did not finish")
	return sentences
}

// Describe says where the slices ran, by model, as in "3 slices on ci-1, ci-2 (2 cores of AMD EPYC, …); ci-3 (4 cores of AMD EPYC, …)".
func Describe(all []Record) string {
	all = slices.DeleteFunc(slices.Clone(all), Record.IsMissing)
	var models, phrases []string
	hosts := make(map[string][]string)
	for _, r := range all {
		for _, m := range r.Machines {
			model := Model(m)
			if hosts[model] == nil {
				models = append(models, model)
			}
			if !slices.Contains(hosts[model], m.Host) {
				hosts[model] = append(hosts[model], m.Host)
			}
		}
	}
	for _, model := range models {
		phrases = append(phrases, fmt.Sprintf("%s (%s)", humanize.Some(hosts[model], most), model))
	}
	return humanize.Count(len(all), "slice") + " on " + strings.Join(phrases, "; ")
}
