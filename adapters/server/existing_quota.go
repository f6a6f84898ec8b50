package server

import "nines/adapters/existing/footprint"

// Meters implements [footprint.Metered].
func (c *Running) Meters() (meters []footprint.Meter) {
	if c.funcs.Meter != nil {
		for _, p := range c.world.Site.Places() {
			if m := c.funcs.Meter(p); m != nil {
				meters = append(meters, m)
			}
		}
	}
	return meters
}

// Brake implements [footprint.Braked].
func (c *Running) Brake() *footprint.Brake { return &c.brake }

// Reserved implements [footprint.Reserver].
func (c *Running) Reserved() int64 {
	if c.funcs.Reserved != nil {
		return c.funcs.Reserved()
	}
	return 0
}
