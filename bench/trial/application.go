package trial

import (
	"context"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads/readback"
)

// An Application is the user's service, running in front of the cluster. Its sessions ignore the node.
type Application interface {
	bench.Dialer
	// Restart replaces its processes by new ones, and returns when they serve.
	Restart(ctx context.Context) error
}

// applicationReaders is the number of sessions for the final reads through an application, whose pool may be small.
const applicationReaders = 8

// readThroughApplication performs the final reads of a trial with an application. The probes' keys are in the database's own
// table, and those of the workload wherever the application keeps them. Keys that stay unread make the check of lost writes
// inconclusive.
func (t *trial) readThroughApplication(ctx context.Context, r readback.Reader) error {
	all, isProbe := r.Sources, func(key uint64) bool { return key >= shard.ProbeKey(0) }
	r.Sources = readback.Only(all, isProbe)
	if err := r.Read(ctx); err != nil || !t.result.Facts.Application.Keyed {
		return err
	}
	if err := t.restartApplication(ctx); err != nil {
		t.note(results.NoteReadBackError, err.Error())
		return nil
	}
	if r.Converged { // the instances may have written while they stopped
		_, r.Converged = t.await(ctx, t.settled)
	}
	r.Sources = readback.Only(all, func(key uint64) bool { return !isProbe(key) })
	r.Dialer, r.Clients = t.application, applicationReaders
	return r.Read(ctx)
}

// restartApplication tries for the settle time, because an application may exit while its proxy has yet to find the leader.
func (t *trial) restartApplication(ctx context.Context) error {
	done := make(chan error)
	go func() {
		began := time.Now()
		err := t.application.Restart(ctx)
		for err != nil && time.Since(began) < t.Settle && sleep.For(ctx, time.Second) {
			err = t.application.Restart(ctx)
		}
		done <- err
	}()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(time.Second):
			t.Alive() // the application's timeout bounds this wait, so it is not a hang
		}
	}
}

// separateApplicationEvents moves the events of instances to the application's facts.
func (t *trial) separateApplicationEvents() {
	f := &t.result.Facts
	if f.Application == nil {
		return
	}
	own := *f.Application // copy, because the caller owns Config
	f.Application = &own
	t.result.Events = slices.DeleteFunc(slices.Clone(t.result.Events), func(e bench.Event) bool {
		ofInstance := slices.Contains(own.Instances, e.Node)
		if ofInstance {
			own.Events = append(own.Events, e)
		}
		return ofInstance
	})
}
