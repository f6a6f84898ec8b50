package analyze

import (
	"testing"

	"nines/internal/test/testenv"
)

func TestMain(m *testing.M) {
	testenv.OmitPNG()
	m.Run()
}
