package system_test

import (
	"fmt"

	"nines/adapters/system"
	"nines/docs/example/mirror"
)

// Configure applies the settings to a copy of the declaration.
func ExampleSystem() {
	s := system.System{
		Name:     "mirror",
		Nodes:    2,
		Settings: []system.Setting{{Name: "reads", Default: "linearizable", About: "linearizable or local"}},
		Configure: func(s *system.System, settings map[string]string) error {
			s.Guarantees.Reads = system.Reads(settings["reads"])
			s.Open = mirror.Open
			return nil
		},
	}
	local, err := s.With(map[string]string{"reads": "local"})
	fmt.Println(local.Guarantees.Reads, err)
	// Output: local <nil>
}
