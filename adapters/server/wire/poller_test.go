package wire_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Each node is polled once per interval however often it is added, and not at all after Stop.
func TestPoller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int32
		down := errors.New("down")
		p := wire.NewPoller(func(context.Context, host.Place) (bench.Status, error) {
			requests.Add(1)
			return bench.Status{}, down
		})
		n1 := host.Place{Name: "n1"}
		if err := p.FindPrimary(t.Context(), []host.Place{n1}); !errors.Is(err, down) {
			t.Errorf("with a node that is down: %v", err)
		}
		p.Add(n1)
		time.Sleep(120 * time.Millisecond)
		p.Stop()
		p.Add(host.Place{Name: "n2"})
		time.Sleep(time.Second)
		if n := requests.Load(); n != 4 {
			t.Errorf("%d requests, want one by FindPrimary and three polls", n)
		}
	})
}
