package server

import (
	"nines/bench"
)

func wireNames(f ClientFuncs, keys string) *bench.WireNames {
	if f.WireNames != nil {
		return f.WireNames(keys)
	}
	return nil
}

// WireNames returns how keys and values are written for a driver, or nil if there is none.
func (c *Cluster) WireNames() *bench.WireNames { return wireNames(c.funcs, c.world.Keys) }

// WireNames returns how keys and values are written for a driver, or nil if there is none.
func (c *Running) WireNames() *bench.WireNames { return wireNames(c.funcs, c.world.Keys) }
