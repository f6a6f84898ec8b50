package watch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"nines/adapters/existing/footprint"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/prober"
	"nines/internal/humanize"
	"nines/results"
)

// armGuard makes a watch that writes stop when the cluster is out of space. It is called before the first request.
func (v *session) armGuard() {
	v.guard = &footprint.Guard{Brake: new(footprint.Brake), Spacing: v.on.budget.quota, AcceptUnknown: v.AcceptUnknownQuota}
	if v.on.load != nil || v.request().WriteWarning() != "" {
		v.guard.Brake = footprint.Arm(v.cluster)
	}
}

// checkQuota reads the cluster's quota before the first write, and refuses a cluster that is nearly full or withholds
// its usage.
func (v *session) checkQuota(ctx context.Context) error {
	if v.on.volume().Negligible() {
		return nil
	}
	switch err := v.guard.ReadQuota(ctx, v.cluster, v.on.volume()); {
	case errors.As(err, new(*footprint.QuotaError)):
		return exit.BadInput(fmt.Errorf("%w: free some space, lower --rate, or use --read-only", err))
	case err != nil:
		return exit.BadInput(err)
	}
	return nil
}

// refuseIfFull closes the cluster and returns an error, if the first requests have shown that it is out of space.
func (v *session) refuseIfFull() error {
	full := v.guard.Brake.Err()
	if full == nil {
		return nil
	}
	advice := "free some space"
	if v.System != "" {
		advice += ", or use --read-only"
	}
	return errors.Join(exit.BadInput(fmt.Errorf("%w: %s", full, advice)), v.cluster.Close())
}

// budgetTime returns when the watch will have used up [footprint.Budget], or 0 if that does not apply.
func (v *session) budgetTime() time.Duration {
	const year = 365 * 24 * time.Hour // also keeps the result from overflowing
	seconds := footprint.Budget / v.on.volume().Growth()
	if v.For > 0 || v.guard.Plan() != "" || seconds > year.Seconds() {
		return 0
	}
	return time.Duration(seconds * float64(time.Second))
}

// describeWrites says what the watch will write and when it will stop, or returns "".
func (v *session) describeWrites() string {
	switch {
	case v.ReadOnly && v.System != "":
		return "read-only: nothing is written, so an outage of writes alone is not detected"
	case v.on.load == nil:
		return v.request().WriteWarning()
	}
	text := "write volume: " + v.on.volume().String()
	if v.on.leavesKeys {
		text += "; the keys will remain, because the client of this system file cannot delete"
	}
	if leaves := v.on.funcs.LeavesData; leaves != nil && leaves() {
		text += "; this user may not delete the data, so it will remain until you run nines cleanup as one who may"
	}
	if reserved := footprint.Reservation(v.cluster); reserved != "" {
		text += "; " + reserved
	}
	if plan := v.guard.Plan(); plan != "" {
		return text + "; " + plan
	}
	if after := v.budgetTime(); after > 0 {
		text += fmt.Sprintf("; no quota is known, so nines stops after %s (%s) unless you set --for", humanize.Span(after.Round(time.Second)), footprint.Bytes(footprint.Budget))
	}
	return text
}

// supervise saves checkpoints and guards the cluster's quota. It calls stop if either requires the watch
// to end. The function that it returns saves a last checkpoint, and returns the reason for any such stop.
func (v *session) supervise(w *prober.Prober, saver *checkpointer, stop func()) (end func() error) {
	if text := v.describeWrites(); text != "" {
		v.display.Line("%s", text)
	}
	var overBudget <-chan time.Time
	if after := v.budgetTime(); after > 0 {
		overBudget = time.After(after)
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	fail := func(err error) {
		if err != nil {
			cancel(err)
			stop()
		}
	}
	save := func() {
		if err := saver.save(w); err != nil {
			fail(fmt.Errorf("its results could not be saved: %w", err))
		}
	}
	var all sync.WaitGroup
	all.Go(func() {
		err := v.guard.Wait(ctx)
		if full, ok := errors.AsType[*footprint.FullError](err); ok {
			w.EndUnobserved(full.Since, results.OutOfSpace)
		}
		fail(err)
	})
	all.Go(func() {
		tick := time.NewTicker(checkpointInterval)
		defer tick.Stop()
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case <-overBudget:
				fail(fmt.Errorf("its keys took about %s in the cluster", footprint.Bytes(footprint.Budget)))
			case <-tick.C:
				save()
			case <-saver.urgent:
				save()
			}
		}
	})
	return func() error {
		cancel(nil)
		all.Wait()
		_ = saver.save(w) // if saving fails, the previous checkpoint is still usable
		_ = saver.samples.file.Close()
		if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
			return err
		}
		return v.guard.Brake.Err()
	}
}

// stopOnWriteError returns a writer that calls stop if a write fails, as it does when the reader of a
// pipe has exited. The process survives that, so that it can still delete its keys.
func stopOnWriteError(w io.Writer, stop func()) io.Writer {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // not signal.Ignore, which child processes would inherit
	return writerFunc(func(p []byte) (int, error) {
		n, err := w.Write(p)
		if err != nil {
			stop()
		}
		return n, err
	})
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// outputGone reports whether err means that the pipe or terminal of the output was closed.
func outputGone(err error) bool { return errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.EIO) }
