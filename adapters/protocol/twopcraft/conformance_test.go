package twopcraft_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/twopcraft"
	"nines/internal/testenv"
)

func TestConformance(t *testing.T) {
	testenv.Slow(t)
	s := twopcraft.System()
	s.Nodes = 6
	adaptertest.Run(t, adaptertest.Of(t, s))
}
