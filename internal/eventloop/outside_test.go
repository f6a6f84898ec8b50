package eventloop_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/internal/eventloop"
)

func TestSimultaneousUpdatesRunInKeyOrder(t *testing.T) {
	for range 20 {
		withLoop(t, func(t *testing.T, l *eventloop.Loop) {
			var order []string
			var callers sync.WaitGroup
			began := time.Now()
			for _, keys := range []string{"e", "bf", "d", "ac"} {
				callers.Go(func() {
					time.Sleep(ms)
					for key := range strings.SplitSeq(keys, "") {
						l.Update(key, func() { order = append(order, key) })
					}
				})
			}
			callers.Wait()
			if got := strings.Join(order, ""); got != "abcdef" || time.Since(began) != ms {
				t.Fatalf("order %s after %v", got, time.Since(began))
			}
		})
	}
}

func TestTriggerOnClose(t *testing.T) {
	withLoop(t, func(t *testing.T, l *eventloop.Loop) {
		done, fired := make(chan struct{}), l.NewSignal()
		time.AfterFunc(3*ms, func() { l.Update("unrelated", func() {}) })
		time.AfterFunc(7*ms, func() { l.Update("close", func() { close(done) }) })
		l.Do("wait", func() {
			l.NewTimer(fired.Notify).TriggerOnClose(done)
			fired.Wait()
			if l.Elapsed() != 7*ms {
				t.Errorf("the timer fired at %v", l.Elapsed())
			}
		})
	})
}

func TestSleepContext(t *testing.T) {
	withLoop(t, func(t *testing.T, l *eventloop.Loop) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*ms)
		defer cancel()
		l.Do("", func() {
			first, second := l.SleepContext(ctx, 3*ms), l.SleepContext(ctx, 3*ms)
			if first != nil || !errors.Is(second, context.DeadlineExceeded) || l.Elapsed() != 5*ms {
				t.Errorf("errors %v and %v after %v", first, second, l.Elapsed())
			}
		})
	})
}
