package stocktest

import (
	"maps"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestMeasure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var messages atomic.Uint64
		write := func(number uint64) error {
			messages.Add(4)
			time.Sleep(time.Duration(number%10) * time.Second)
			return nil
		}
		want := map[string]float64{"p50 in ms": 5000, "p90 in ms": 9000, "messages per write": 4}
		if got := (cluster{write, messages.Load}).measure(t); !maps.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
