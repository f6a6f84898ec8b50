package setup

import (
	"strings"

	"nines/results"
)

// implementation says who wrote the system, and in what a scorecard would run it differently.
func (x *Spec) implementation() (about results.Implementation) {
	switch {
	case x.Ready.Departures != nil:
		about.Origin = results.Library
	case x.system.Reference:
		about.Origin = results.Reference
	}
	about.OwnFiles = x.Ready.OwnFiles
	about.Qualifiers = x.Ready.Qualifiers
	for _, setting := range x.system.LibraryDefaults {
		if name, value, _ := strings.Cut(setting, "="); x.Settings[name] != value {
			about.Lacks = append(about.Lacks, setting)
		}
	}
	return about
}
