package trial_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"nines/bench"
	"nines/bench/trial"
	"nines/internal/redact"
)

// Every write fails with an error that has a port of its own, and a secret where long errors are cut off.
func TestErrorsAreCounted(t *testing.T) {
	const secret = "swordfish-0123456789-0123456789"
	for name, agents := range map[string]bool{"own load": false, "load agents": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got samples
				cfg, c := manned(t, &got, nil)
				if !agents {
					cfg.Load.Crew = nil
				}
				cfg.Sources.Preload = nil
				var port atomic.Int32
				c.cluster.(*fake).do = func(_ context.Context, _ string, op *bench.Op) (bench.Reply, error) {
					if op.Kind == bench.Read {
						return bench.Reply{}, nil
					}
					return bench.Reply{}, fmt.Errorf("read tcp 127.0.0.1:%d: no space %s %s", port.Add(1), strings.Repeat("x", 215), secret)
				}
				secrets := new(redact.Secrets)
				secrets.Add(secret)
				r, err := trial.Run(redact.NewContext(t.Context(), secrets), cfg)
				if err != nil {
					t.Fatal(err)
				}
				failed := map[bench.Class]int{}
				for _, s := range got {
					if s.Due >= 0 && s.Outcome == bench.Unknown {
						failed[s.Class]++
					}
				}
				for class, counts := range map[bench.Class]map[string]int{bench.Main: r.Facts.RequestErrors, bench.Probe: r.Facts.Errors} {
					if len(counts) != 1 {
						t.Errorf("%v: errors %v, want one; failure %q", class, counts, r.Facts.Failure)
					}
					for text, n := range counts {
						if n != failed[class] || !strings.HasPrefix(text, "no space") || strings.Contains(text, "swordfish") {
							t.Errorf("%v: %d × %q, want %d without the port and the secret", class, n, text, failed[class])
						}
					}
				}
			})
		})
	}
}
