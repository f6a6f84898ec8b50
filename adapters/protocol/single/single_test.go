package single_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/single"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	testenv.Primary(t)
	adaptertest.Run(t, adaptertest.Of(t, single.System()))
}
