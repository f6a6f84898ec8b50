package assembly

import (
	"slices"

	"nines/bench"
	"nines/bench/run/registry"
)

// OnlyMessages reports whether a system's client can run no other workload.
func OnlyMessages(s *registry.System, settings map[string]string) bool {
	kinds := s.Operations(settings)
	return slices.Contains(kinds, bench.Receive) && !slices.Contains(kinds, bench.Read)
}
