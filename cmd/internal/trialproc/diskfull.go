package trialproc

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"time"

	"nines/bench"
)

// A startFunc starts the cluster of a trial.
type startFunc = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error)

// stopOnDiskFull cancels the trial if its nodes fail because the file system of dir is really full. That
// would say nothing about the system under test.
func stopOnDiskFull(begin startFunc, dir string, cancel context.CancelCauseFunc) startFunc {
	check := func(why string) {
		if strings.Contains(why, syscall.ENOSPC.Error()) && diskFull(dir) {
			cancel(fmt.Errorf("the nodes' disks are in the results directory: %w", syscall.ENOSPC))
		}
	}
	return func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := begin(ctx, func(at time.Time, e bench.Event) {
			if e.Kind == bench.EventFailed {
				check(e.Detail)
			}
			report(at, e)
		})
		if err != nil {
			check(err.Error())
		}
		return c, err
	}
}

// minFreeBytes is the free space below which a file system counts as full.
const minFreeBytes = 8 << 20
