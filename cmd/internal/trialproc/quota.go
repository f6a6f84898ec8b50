package trialproc

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters"
	"nines/adapters/server"
	"nines/bench"
	"nines/internal/existing/clientfuncs"
	"nines/internal/existing/footprint"
	"nines/internal/run/assembly"
)

// existingClient returns the client of an existing cluster, which knows what the trial will write.
func existingClient(x *assembly.Spec, e adapters.Existing) (server.Server, error) {
	s, err := x.Adapter.Join(e)
	if err == nil {
		volume, _ := x.WriteVolume()
		if expect := clientfuncs.Of(s).Expect; expect != nil {
			expect(volume)
		}
	}
	return s, err
}

// announceReservation prints what the first requests have reserved in an existing cluster, if anything.
func announceReservation(begin startFunc, print func(line string)) startFunc {
	return func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := begin(ctx, report)
		if text := footprint.Reservation(c); text != "" {
			print(text)
		}
		return c, err
	}
}

// stopAtQuota cancels the trial before its writes endanger the quota of an existing cluster. The guard
// runs until the context of the trial, ctx, ends.
func stopAtQuota(ctx context.Context, begin startFunc, volume footprint.Volume, cancel context.CancelCauseFunc) startFunc {
	explain := func(err error) error {
		return fmt.Errorf("stopped writing: %w: free some space, write less, or use --read-only", err)
	}
	return func(starting context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := begin(starting, report)
		if err != nil {
			return nil, err
		}
		guard, err := footprint.NewGuard(starting, c, volume)
		if err != nil {
			cancel(explain(err))
			return nil, errors.Join(explain(err), c.Close())
		}
		go func() {
			if err := guard.Wait(ctx); err != nil {
				cancel(explain(err))
			}
		}()
		return c, nil
	}
}
