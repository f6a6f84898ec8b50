package runner

import (
	"testing"

	"go.uber.org/goleak"

	"nines/cmd/internal/trialproc/trialtest"
	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	trialtest.Serve()
	testenv.OmitPNG()
	goleak.VerifyTestMain(m)
}
