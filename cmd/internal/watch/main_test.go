package watch

import (
	"testing"

	"go.uber.org/goleak"

	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	testenv.OmitPNG()
	goleak.VerifyTestMain(m)
}
