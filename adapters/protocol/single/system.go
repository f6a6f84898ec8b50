package single

import (
	"nines/adapters/system"
	"nines/chaos"
)

// System declares the system single.
func System() system.System {
	return system.System{
		Name:         "single",
		About:        "One unreplicated node, as a baseline. It uses the same disk and state machine as the other in-process systems",
		Open:         Open,
		Deduplicates: true,
		EventLoop:    true,
		Nodes:        1,
		Quorum:       system.Quorum{Serve: system.All, Source: "one copy on one node"},
		Guarantees:   system.Guarantees{Acknowledged: "its disk has it"},
		Unsupported:  chaos.CanSkew | chaos.CanDrift, // it has no timeouts
	}
}
