package percolator_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/percolator"
	"nines/internal/testenv"
)

func TestConformance(t *testing.T) {
	testenv.Slow(t)
	s := percolator.System()
	s.Nodes = 6
	adaptertest.Run(t, adaptertest.Of(t, s))
}
