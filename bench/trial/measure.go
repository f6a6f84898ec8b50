package trial

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/chaos"
	"nines/results"
)

// measure runs the load, the probes and the faults through the warm-up and the measured period.
func (t *trial) measure(ctx context.Context, preloaded []bench.Sample) error {
	t.Progress(Measuring)
	f := &t.result.Facts
	f.Started = t.base
	t.period = newPeriod(f.Duration)
	t.early = t.newEarlyEnd()
	if f.Episodes != nil {
		own := *f.Episodes // copy, because the caller owns Config
		f.Episodes, t.health = &own, newHealthMonitor(t)
	}
	if err := t.recordPreloaded(preloaded); err != nil {
		return err
	}
	if t.Began != nil {
		t.Began(t.cluster, t.base)
	}
	defer t.monitorConnections(ctx)()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var (
		wg        sync.WaitGroup
		faultsErr error
	)
	wg.Go(func() { t.measureCost(ctx) })
	schedule, endSchedule := context.WithCancel(ctx)
	defer endSchedule()
	faultsOver := make(chan struct{})
	wg.Go(func() {
		defer close(faultsOver)
		faultsErr = t.runFaults(schedule)
	})
	load, err := t.load()
	if t.health != nil {
		load.Recorder = t.health
	}
	if t.Enough != nil {
		wg.Go(func() { t.watchInterrupt(ctx, endSchedule) })
	}
	if t.health != nil || t.Enough != nil || t.early != nil {
		t.endWithPeriod(&load)
	}
	var stats bench.Stats
	if err == nil && t.early != nil {
		stats, err = t.runLoadUntilDecided(ctx, load, faultsOver)
	} else if err == nil {
		stats, err = t.runLoad(ctx, load)
	}
	if err != nil {
		stop()
	}
	wg.Wait()
	t.addAgentCPU()
	if t.interrupted {
		t.recordInterruption()
	}
	if t.early != nil && t.early.Progressed() {
		t.note(earlyend.NoteProgress, "writes were acknowledged, so the rest of the progress timeout was skipped")
	}
	f.Duration = t.period.length()
	for _, s := range append(stats.Open, stats.Closed...) {
		if s.Class == bench.Main {
			f.Offered += s.Measured.Due
		}
	}
	if err != nil {
		err = results.LoadFailed.Mark(fmt.Errorf("load: %w", err))
	}
	if faultsErr != nil {
		err = errors.Join(err, fmt.Errorf("faults: %w", faultsErr))
	}
	return err
}

// runFaults executes the schedule. With episodes, it ends the measured period one rest after the last of
// them, so that its recovery is measured.
func (t *trial) runFaults(ctx context.Context) (err error) {
	f := &t.result.Facts
	cfg := chaos.Config{Cluster: t.cluster, Base: t.base, Steps: t.Faults, Duration: f.Duration, Seed: f.Seed, Changed: t.Fault, Load: t.steerer()}
	cfg.Contenders = t.Contenders
	if _, real := t.cluster.(serverCluster); real { // a restarted server recovers and catches up before it responds
		cfg.HealWait = max(time.Minute, t.Settle)
	}
	if t.early != nil {
		t.result.Faults, err = t.runFaultsUntilDecided(ctx, cfg)
		return err
	}
	if t.health == nil {
		if t.Enough == nil {
			t.period.end(f.Duration)
		}
		t.result.Faults, err = chaos.Run(ctx, cfg)
		return err
	}
	cfg.Health, cfg.First, cfg.Episode, cfg.Serves = t.health, f.Episodes.First, t.Episode, t.health.serves
	f.Episodes.Delay = t.Faults[0].Phase(f.Seed, 0, cfg.First)
	moved := false
	cfg.Spent = func() bool {
		moved = t.Continued && t.leaderMoved()
		return moved
	}
	t.result.Faults, err = chaos.Run(ctx, cfg)
	f.Episodes.Left = remainingEpisodes(f.Episodes, t.result.Faults, moved)
	over := max(time.Since(t.base), t.Faults[0].At) // an unsupported fault returns at once; still measure the time before it
	t.period.end(over + t.Faults[0].Rest)
	return err
}
