package epaxos_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/epaxos"
	"nines/internal/testenv"
)

func TestConformance(t *testing.T) {
	testenv.Slow(t)
	adaptertest.Run(t, adaptertest.Of(t, epaxos.System()))
}
