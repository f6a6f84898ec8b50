package declared

import (
	"cmp"
	"fmt"
	"slices"

	"nines/adapters/host"
	"nines/adapters/system"
	"nines/bench/run/setup"
	"nines/results"
)

// Check returns an error if a declaration is wrong with its default settings, or its name is taken.
func Check(systems []system.System, taken []string) error {
	taken = slices.Clone(taken)
	for _, s := range systems {
		if slices.Contains(taken, s.Name) {
			return fmt.Errorf("System.Name: the name %q belongs to another system: choose a different one", s.Name)
		}
		taken = append(taken, s.Name)
		if _, err := s.With(nil); err != nil {
			return fmt.Errorf("the declaration of system %q: %w", s.Name, err)
		}
		if _, err := s.With(s.Library.Defaults); err != nil {
			return fmt.Errorf("the declaration of system %q: System.Library.Defaults: %w", s.Name, err)
		}
	}
	return nil
}

// Outside is [System] for a system that is not built in. No test of nines covers its declaration, so each trial compares
// that with what the nodes do. warn, unless it is nil, gets the first note that writes are not resent.
func Outside(s system.System, warn func(text string)) setup.System {
	s.About = cmp.Or(s.About, "A system that is not built in")
	row := System(s)
	row.Declaration = &s
	row.Prepare = func(settings map[string]string) (setup.Prepared, error) {
		configured, err := s.With(settings)
		if err != nil {
			return setup.Prepared{}, err
		}
		o := &observer{declared: configured}
		configured.Open = o.open
		p := prepare(&configured)
		p.Review = o.review
		return p, nil
	}
	var detector duplicateDetector
	row.Adjust = func(x *setup.Spec, w *host.World) {
		w.Staggered = x.Virtual() // the built-in systems take no seed from the clock
		configured, err := s.With(x.Settings)
		if err != nil || configured.Deduplicates { // Prepare has reported an error
			return
		}
		reason := detector.Check(configured.Open, x, w)
		if reason == nil {
			return
		}
		w.Server.AtMostOnce = true
		note := fmt.Sprintf("%s is not known to remove duplicates: %v. A write with an unknown outcome is therefore not resent, "+
			"and counts as failed. If it does remove them, set System.Deduplicates.", s.Name, reason)
		x.Notes = map[string]string{results.NoteDuplicates: note}
		if warn != nil {
			warn(note)
			warn = nil
		}
	}
	return row
}
