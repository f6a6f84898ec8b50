package episodes

import (
	"testing"

	"nines/testbed/support/property"
)

func TestMain(m *testing.M) {
	property.SetChecks(25, 100)
	m.Run()
}
