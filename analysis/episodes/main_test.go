package episodes

import (
	"testing"

	"nines/internal/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.RapidChecks(25, 100)
	m.Run()
}
