package single_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/internal/efforttest"
	"nines/adapters/single"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	efforttest.Primary(t)
	adaptertest.Run(t, adaptertest.Of(t, single.System()))
}
