package results

import (
	"fmt"
	"slices"
	"strings"

	"nines/internal/humanize"
)

// A SliceRecord describes one slice.
type SliceRecord struct {
	Slice    Slice     `json:"slice"`
	Complete bool      `json:"complete"`
	Machines []Machine `json:"machines,omitempty"` // several if it was continued elsewhere, and none if it is missing
}

// IsMissing reports whether the slice was not among those that were merged.
func (r SliceRecord) IsMissing() bool { return len(r.Machines) == 0 }

// Begin notes that the slice starts or continues on a machine.
func (r *SliceRecord) Begin(on Machine) {
	r.Complete = false
	if last := len(r.Machines) - 1; last < 0 || r.Machines[last].Host != on.Host || MachineModel(r.Machines[last]) != MachineModel(on) {
		r.Machines = append(r.Machines, on)
	}
}

// MachineModel describes what makes machines equal or unequal in speed.
func MachineModel(m Machine) string { return m.OfTrial().Kind() }

// AllSlices returns a record for each of count slices. Those that are not among the present ones are missing.
func AllSlices(count int, present []SliceRecord) []SliceRecord {
	all := make([]SliceRecord, count)
	for i := range all {
		all[i].Slice = Slice{Index: i + 1, Count: count}
	}
	for _, r := range present {
		all[r.Slice.Index-1] = r
	}
	return all
}

// most is how many slices or hosts a sentence lists.
const most = 12

// SliceGaps returns a sentence for the missing slices and one for the incomplete ones, as far as there are any.
func SliceGaps(all []SliceRecord) (sentences []string) {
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

// DescribeSlices says where the slices ran, by model, as in "3 slices on ci-1, ci-2 (2 cores of AMD EPYC, …); ci-3 (4 cores of AMD EPYC, …)".
func DescribeSlices(all []SliceRecord) string {
	all = slices.DeleteFunc(slices.Clone(all), SliceRecord.IsMissing)
	var models, phrases []string
	hosts := make(map[string][]string)
	for _, r := range all {
		for _, m := range r.Machines {
			model := MachineModel(m)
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
