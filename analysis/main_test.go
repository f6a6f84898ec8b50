package analysis

import (
	"testing"

	"go.uber.org/goleak"

	"nines/internal/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.RapidChecks(25, 100)
	goleak.VerifyTestMain(m)
}
