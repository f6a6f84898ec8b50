// Package version implements nines version, which prints the versions of nines and its dependencies.
package version

import (
	"cmp"
	"maps"
	"runtime"
	"slices"

	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/list/listing"
	"nines/results"
)

// Command is nines version.
type Command struct{}

// Help returns the details for nines version --help.
func (Command) Help() string {
	return "Every run also records these versions in manifest.json." +
		cmdline.ExitCodes(nil)
}

// Run implements the command.
func (Command) Run(t console.Terminal, outside assembly.Outside) error {
	v := results.BuildVersions()
	l := &listing.Writer{Width: console.Width(t.Out)}
	revision := cmp.Or(v.Revision, "unknown: built by go run, outside a repository, or with -buildvcs=false")
	if v.Modified {
		revision += ", with uncommitted changes"
	}
	l.Row(0, 10, "nines", v.Nines)
	l.Row(0, 10, "revision", revision)
	l.Row(0, 10, "go", v.Go+" "+runtime.GOOS+"/"+runtime.GOARCH)

	systems := outside.WithProtocols()
	measured := func(module string) bool {
		return slices.ContainsFunc(systems, func(s setup.System) bool { return s.Module == module })
	}
	names := slices.Sorted(maps.Keys(v.Modules))
	for _, group := range []struct {
		title string
		in    func(module string) bool
	}{
		{"Libraries under test:", measured},
		{"Other dependencies:", func(m string) bool { return !measured(m) }},
	} {
		l.Blank()
		l.Paragraph(group.title)
		for _, name := range names {
			if group.in(name) {
				l.Row(2, 44, name, v.Modules[name])
			}
		}
	}
	_, err := t.Out.Write(l.Text.Bytes())
	return err
}
