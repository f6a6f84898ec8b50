package assembly

import (
	"fmt"
	"slices"

	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/bench/run/protocols"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/results"
)

// Outside has the systems that the main function of this binary declares. A scenario that was parsed with them in its
// [Catalog] carries their declarations, so only the code that parses or lists systems needs this type.
type Outside []scenario.SystemEntry

// Declare checks the systems that a binary of the given name adds.
func Declare(binary string, systems []system.System) (outside Outside, err error) {
	if len(systems) == 0 {
		return nil, nil
	}
	var taken []string
	for _, e := range builtinEntries() {
		taken = slices.Concat(taken, e.Aliases, []string{e.Name})
	}
	if err := declared.Check(systems, taken); err != nil {
		return nil, err
	}
	for _, s := range systems {
		if !results.ValidLabel(s.Name) || scenario.IsSystemFile(s.Name) {
			return nil, fmt.Errorf("System.Name is %q: want up to 100 letters, digits and . _ -, beginning with a letter or digit, and no .yaml", s.Name)
		}
		outside = append(outside, outsideEntry(&s, binary))
	}
	return outside, nil
}

// OutsideOf returns the outside systems that a scenario runs.
func OutsideOf(s *scenario.Scenario) (outside Outside) {
	systems := slices.Clone(s.Systems)
	for _, cell := range s.Cells() {
		systems = append(systems, cell.Systems...)
	}
	for _, y := range systems {
		if y.Declaration != nil && !slices.Contains(outside.Names(), y.Name) {
			outside = append(outside, outsideEntry(y.Declaration, y.DeclaredBy))
		}
	}
	return outside
}

func outsideEntry(s *system.System, binary string) scenario.SystemEntry {
	e := systemEntry(outsideRow(s))
	e.DeclaredBy = binary
	return e
}

func outsideRow(s *system.System) registry.System {
	return registry.InProcess(declared.Outside(*s, nil))
}

// CheckDeclared returns an error if a recorded scenario has a system that this binary lacks.
func CheckDeclared(s *scenario.Scenario) error {
	for _, y := range s.Systems {
		if err := y.CheckDeclared(); err != nil {
			return err
		}
	}
	return nil
}

// Names returns the names of the systems.
func (o Outside) Names() (names []string) {
	for _, e := range o {
		names = append(names, e.Name)
	}
	return names
}

// Binary returns the first word of a command that runs the systems.
func (o Outside) Binary() string {
	if len(o) == 0 {
		return "nines"
	}
	return o[0].DeclaredBy
}

// Rows returns the systems as rows of the registry.
func (o Outside) Rows() (rows []registry.System) {
	for _, e := range o {
		rows = append(rows, outsideRow(e.Declaration))
	}
	return rows
}

// WithProtocols returns all in-process systems: the built-in ones, and then these.
func (o Outside) WithProtocols() setup.Systems {
	all := protocols.All()
	for _, e := range o {
		all = append(all, declared.Outside(*e.Declaration, nil))
	}
	return all
}
