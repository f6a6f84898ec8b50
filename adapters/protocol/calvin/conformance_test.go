package calvin_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/calvin"
	"nines/internal/testenv"
)

func TestConformance(t *testing.T) {
	testenv.Slow(t)
	s := calvin.System()
	s.Nodes = 6
	adaptertest.Run(t, adaptertest.Of(t, s))
}
