package analysis

import (
	"testing"

	"go.uber.org/goleak"

	"nines/testbed/support/property"
)

func TestMain(m *testing.M) {
	property.SetChecks(25, 100)
	goleak.VerifyTestMain(m)
}
