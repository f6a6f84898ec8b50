package trial_test

import (
	"context"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// unhealing is a cluster on which healing a link, a disk or a clock does nothing.
type unhealing struct{ *inproc.Cluster }

func (c unhealing) HurtLink(from, to string, f chaos.LinkFault) (func() chaos.LinkHarm, error) {
	_, err := c.Cluster.HurtLink(from, to, f)
	return func() chaos.LinkHarm { return chaos.LinkHarm{Dropped: 1} }, err
}

func (c unhealing) HurtDisk(node string, f chaos.DiskFault) (func() chaos.DiskHarm, error) {
	_, err := c.Cluster.HurtDisk(node, f)
	return func() chaos.DiskHarm { return chaos.DiskHarm{Syncs: 1} }, err
}

func (c unhealing) HurtClock(node string, f chaos.ClockFault) (func() chaos.ClockHarm, error) {
	_, err := c.Cluster.HurtClock(node, f)
	return func() chaos.ClockHarm { return chaos.ClockHarm{Readings: 1} }, err
}

// Healing that has no effect is detected, even if no metric would show it. The history is still checked.
func TestIneffectiveHealing(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	messages := golden.Open(t)
	for _, fault := range []string{
		"loss(n1 -> n2, 1%)",
		"delay(n2 -> n3, 2ms ± 1ms)",
		"slow-sync(n2, 1ms)",
		"drift(n3, +1%)",
		"duplicate(all, 1%)",
		"slow-sync(n1, 1ms) + loss(n1 -> n3, 1%)",
	} {
		t.Run(fault, func(t *testing.T) {
			f := run(t, func(t *testing.T) trial.Config {
				c := ready(t, "etcdraft", three, nil, step(t, fault, time.Second, time.Second))
				c.Facts.Duration = 3 * time.Second
				start := c.Start
				c.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
					cluster, err := start(ctx, report)
					if err != nil {
						return nil, err
					}
					return unhealing{cluster.(*inproc.Cluster)}, nil
				}
				return c
			})
			if f.Result.Facts.Failure == "" {
				t.Error("the trial did not fail")
			}
			messages.Check(t, fault, f.Result.Facts.Failure)
			if f.Valid || f.Verdict != analysis.VerdictOK || f.Counts.Due == 0 || len(f.Result.Facts.Statuses) != len(three) {
				t.Errorf("valid %t, verdict %s, %d operations, %d statuses", f.Valid, f.Verdict, f.Counts.Due, len(f.Result.Facts.Statuses))
			}
			wantConverged(t, &f.Result.Facts)
		})
	}
}
