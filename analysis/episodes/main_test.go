package episodes

import (
	"testing"

	"nines/internal/test/property"
)

func TestMain(m *testing.M) {
	property.SetChecks(25, 100)
	m.Run()
}
