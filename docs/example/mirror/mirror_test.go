package mirror_test

import (
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/adaptertest"
	"nines/adapters/system"
	"nines/docs/example/mirror"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	goleak.VerifyTestMain(m)
}

func TestConformance(t *testing.T) {
	adaptertest.Run(t, adaptertest.Of(t, system.System{Name: "mirror", Open: mirror.Open, Nodes: 2}))
}
