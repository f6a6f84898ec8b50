package server

import (
	"nines/adapters/host"
	"nines/internal/existing/footprint"
)

// A metered server may have a storage quota. Meter returns nil if it has none.
type metered interface {
	Meter(at host.Place) footprint.Meter
}

// Meters implements [footprint.Metered].
func (c *Running) Meters() (meters []footprint.Meter) {
	if s, ok := c.server.(metered); ok {
		for _, p := range c.world.Site.Places() {
			if m := s.Meter(p); m != nil {
				meters = append(meters, m)
			}
		}
	}
	return meters
}

// Reserved implements [footprint.Reserver].
func (c *Running) Reserved() int64 {
	if s, ok := c.server.(footprint.Reserver); ok {
		return s.Reserved()
	}
	return 0
}
