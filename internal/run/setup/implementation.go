package setup

import (
	"strings"

	"nines/internal/base/recordvalues"
)

// implementation says who wrote the system, and in what a scorecard would run it differently.
func (x *Spec) implementation() (about recordvalues.Implementation) {
	switch {
	case x.Ready.Departures != nil:
		about.Origin = recordvalues.Library
	case x.system.Reference:
		about.Origin = recordvalues.Reference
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
