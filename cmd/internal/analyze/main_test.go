package analyze

import (
	"testing"

	"nines/internal/testenv"
)

func TestMain(m *testing.M) {
	testenv.OmitPNG()
	m.Run()
}
