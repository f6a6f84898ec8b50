package passes

import (
	"errors"
	"testing"

	"nines/internal/testenv"
)

func TestQuiet(t *testing.T) { t.Log("only of interest after a failure") }

func TestSlow(t *testing.T) { testenv.Slow(t) }

func TestServer(t *testing.T) {
	t.Run("a", func(t *testing.T) { testenv.Integration(t) })
	t.Run("b", func(t *testing.T) { testenv.Integration(t) })
}

func TestSSH(t *testing.T) {
	if testenv.GoOnly() {
		t.Cleanup(func() { t.Log("after the skip") })
	}
	testenv.Require(t, errors.New("no sshd"))
}

func TestAccuracyOfTimer(t *testing.T) { testenv.Accuracy(t) }

func TestSkips(t *testing.T) { t.Skip("no terminal") }
