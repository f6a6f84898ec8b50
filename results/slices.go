package results

import (
	"cmp"

	"nines/internal/humanize"
)

// A MergedSlice is one of the slices of a run that nines merge has combined.
type MergedSlice struct {
	Slice   Slice    `json:"slice"`
	Machine *Machine `json:"machine,omitempty"` // nil if the slice was missing
	// ToComplete is the command line that runs a missing slice, or resumes an incomplete one. It is nil for a complete slice.
	ToComplete []string `json:"to_complete,omitempty"`
}

// missingSlices says which slices a merged run lacks.
func (m *Manifest) missingSlices() []string {
	var missing, unfinished, parts []string
	for _, s := range m.Merged {
		switch {
		case s.Machine == nil:
			missing = append(missing, s.Slice.String())
		case s.ToComplete != nil:
			unfinished = append(unfinished, s.Slice.String())
		}
	}
	say := func(names []string, one, several string) {
		switch {
		case len(names) == 1:
			parts = append(parts, "slice "+names[0]+" "+one)
		case len(names) > 1:
			parts = append(parts, "slices "+humanize.All(names)+" "+several)
		}
	}
	say(missing, "is missing", "are missing")
	say(unfinished, "did not finish", "did not finish")
	if parts == nil {
		return nil
	}
	return []string{humanize.All(parts)}
}

// ResumeOn records the machine on which the remaining trials run.
func (r *Run) ResumeOn(here Machine) error {
	return r.update(func(m *Manifest) error {
		m.ResumedOn = &here
		return nil
	})
}

// TrialMachine returns the machine of the run's next trial.
func (m *Manifest) TrialMachine() Machine {
	on := cmp.Or(m.ResumedOn, &m.Machine).OfTrial()
	on.Kernel = m.kernel()
	return on
}

// OfTrial returns what a trial records of its machine.
func (m *Machine) OfTrial() Machine {
	on := *m
	on.Load = [3]float64{}
	return on
}

func (r *Run) trialMachine() Machine {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.manifest.TrialMachine()
}
