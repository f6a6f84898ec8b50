package trialproc

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters/existing/footprint"
	"nines/adapters/server"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
)

// existingClient returns the client of an existing cluster, which knows what the trial will write.
func existingClient(x *assembly.Spec, e registry.Existing) (server.Server, error) {
	s, err := x.Adapter.Join(e)
	if err == nil {
		volume, _ := x.WriteVolume()
		if expect := server.FuncsOf(s).Expect; expect != nil {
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

// guardWrites contacts an existing cluster, and cancels the trial if the cluster refuses nines, or before the writes
// endanger its other users. The guard runs until the context of the trial, ctx, ends.
func guardWrites(ctx context.Context, x *assembly.Spec, begin startFunc, cancel context.CancelCauseFunc) startFunc {
	volume, writes := x.WriteVolume()
	writes = writes || x.Adapter.WriteWarning(x.Settings) != ""
	return func(starting context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := begin(starting, report)
		if err != nil {
			return c, err
		}
		guard := &footprint.Guard{Brake: new(footprint.Brake), AcceptUnknown: x.AcceptsUnknownQuota()}
		if writes {
			guard.Brake = footprint.Arm(c)
		}
		readQuota := func() error {
			if !x.NeedsQuotaGuard() {
				return nil
			}
			return guard.ReadQuota(starting, c, volume)
		}
		if err := greet(starting, x, c, guard.Brake, readQuota); err != nil {
			cancel(err)
			return nil, err
		}
		if writes {
			go func() {
				if err := guard.Wait(ctx); err != nil {
					cancel(explainStop(err))
				}
			}()
		}
		return c, nil
	}
}

// explainStop adds advice to the error of a guard.
func explainStop(err error) error {
	if errors.As(err, new(*footprint.UnknownQuotaError)) { // it has its own
		return fmt.Errorf("stopped writing: %w", err)
	}
	return fmt.Errorf("stopped writing: %w: free some space, write less, or use --read-only", err)
}

// failedForSpace returns an error if a trial has failed because an existing cluster is out of space. A load agent has a
// brake of its own, and can end the trial before its guard does.
func failedForSpace(failure string) error {
	if full := footprint.FullErrorIn(failure); full != nil {
		return explainStop(full)
	}
	return nil
}
