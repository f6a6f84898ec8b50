package server

import (
	"errors"

	"nines/chaos"
)

// Points implements [chaos.Pointer].
func (c *Cluster) Points() []string {
	if s, ok := c.server.(chaos.Pointer); ok {
		return s.Points()
	}
	return nil
}

// AtPoint implements [chaos.Pointer].
func (c *Cluster) AtPoint(point string, strike func(chaos.Point)) (disarm func(), err error) {
	s, ok := c.server.(chaos.Pointer)
	if !ok {
		return nil, errors.New("this server has no failpoints")
	}
	return s.AtPoint(point, strike)
}
