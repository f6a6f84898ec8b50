package replica

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
)

// A write is submitted once, however its outcome becomes unknown. A read is repeated.
func TestAtMostOnce(t *testing.T) {
	for name, disturb := range map[string]func(n1, n2 *fake){
		"the leader reports a loss": func(_, n2 *fake) { n2.accepted()[0].Complete(bench.Reply{}, ErrLost) },
		"the leader changes":        func(n1, _ *fake) { n1.lead() },
		"the leader restarts": func(_, n2 *fake) {
			n2.w.setDrop(func(from, _ string, _ any) bool { return from == "n2" })
			n2.server.callers.mu.Lock()
			defer n2.server.callers.mu.Unlock()
			clear(n2.server.callers.current)
		},
	} {
		for op, repeated := range map[*bench.Op]bool{write(7, 100): false, read(7): true} {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, ServerConfig{AtMostOnce: true}, "n1", "n2")
				n1, n2 := w.nodes["n1"], w.nodes["n2"]
				n1.silent, n2.silent = true, true
				n2.lead()
				n1.follow("n2")
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				done := make(chan error, 1)
				go func() {
					_, err := n1.server.Session(1).Do(ctx, op)
					done <- err
				}()
				synctest.Wait()
				disturb(n1, n2)
				err := <-done
				submitted := len(n1.accepted()) + len(n2.accepted())
				if err == nil || errors.Is(err, bench.ErrRejected) || (submitted > 1) != repeated {
					t.Errorf("%s: a %v was submitted %d times, and ended with %v", name, op.Kind, submitted, err)
				}
			})
		}
	}
}
