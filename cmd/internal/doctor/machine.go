package doctor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/internal/humanize"
)

// deadline is the default latency SLO of a scenario, against which timers and disks are judged.
const deadline = 100 * time.Millisecond

func platform() Check {
	cpus := runtime.GOMAXPROCS(0) // respects a container's CPU limit
	c := Check{Name: "platform", Status: OK, Detail: fmt.Sprintf("%s/%s, %s", runtime.GOOS, runtime.GOARCH, humanize.Count(cpus, "CPU"))}
	if cpus < 2 {
		c.Status, c.Fix = Warning, "give nines at least 2 CPUs, so that the nodes do not delay the load generator"
	}
	return c
}

// timerNoise measures how late the timer that the load generator uses wakes up.
func timerNoise() Check {
	const samples, period, limit = 300, time.Millisecond, time.Second
	start := time.Now()
	pacer := bench.Precise(start)
	var late []time.Duration
	for len(late) < samples && time.Since(start) < limit {
		due := time.Since(start) + period
		late = append(late, max(0, pacer.Wait(due)-due))
	}
	return judgeTimer(late)
}

// judgeTimer applies the threshold of the generator lag validity check.
func judgeTimer(late []time.Duration) Check {
	p99, bound := percentile(late, 99), analysis.LagBound(deadline)
	c := Check{Name: "timer noise", Status: OK, Detail: fmt.Sprintf("timers fire %s late at p50, %s at p99", millis(percentile(late, 50)), millis(p99))}
	if p99 > bound {
		c.Status = Warning
		c.Detail += fmt.Sprintf("; above %s, trials with the default deadline are invalid", millis(bound))
		c.Fix = "stop other busy processes, or use: nines run --time virtual"
	}
	return c
}

// fsyncLatency measures the disk under dir, where a run would put its results and the nodes' data.
func fsyncLatency(ctx context.Context, dir string) Check {
	took, err := timeFsyncs(ctx, dir)
	if err != nil {
		return Check{
			Name: "fsync latency", Status: Warning, Detail: "cannot write to the current directory: " + err.Error(),
			Fix: "change to a writable directory, or use: nines run --out DIR",
		}
	}
	return judgeFsync(took)
}

func timeFsyncs(ctx context.Context, dir string) (took []time.Duration, err error) {
	const samples, limit = 20, time.Second
	f, err := os.CreateTemp(dir, ".nines-doctor-")
	if err != nil {
		return nil, err
	}
	// Unlink the file now, so that nothing remains if nines is killed. On Windows this fails.
	if os.Remove(f.Name()) != nil {
		defer os.Remove(f.Name())
	}
	defer f.Close()
	block := make([]byte, 4096)
	for start := time.Now(); len(took) < samples && time.Since(start) < limit; {
		before := time.Now()
		_, err := f.Write(block)
		if err := errors.Join(err, f.Sync(), ctx.Err()); err != nil {
			return nil, err
		}
		took = append(took, time.Since(before))
	}
	return took, nil
}

func judgeFsync(took []time.Duration) Check {
	const fastestDisk, slow = 10 * time.Microsecond, deadline / 10
	median := percentile(took, 50)
	c := Check{Name: "fsync latency", Status: OK, Detail: fmt.Sprintf("p50 %s, max %s for 4 KiB in the current directory", millis(median), millis(slices.Max(took)))}
	switch {
	case median < fastestDisk:
		c.Status, c.Fix = Warning, "put the results on a real disk: nines run --out DIR"
		c.Detail += "; this is probably memory (tmpfs), so write latencies will be too low"
	case median > slow:
		c.Status, c.Fix = Warning, "use a faster disk, or model one: nines run --set 'disk={kind: memory, sync: 1ms}'"
		c.Detail += "; the disk will dominate write latency"
	}
	return c
}

// percentile returns the nearest-rank percentile of a sample that is not empty.
func percentile(sample []time.Duration, p int) time.Duration {
	return slices.Sorted(slices.Values(sample))[(len(sample)*p+99)/100-1]
}

func millis(d time.Duration) string { return humanize.Three(d.Seconds()*1000) + " ms" }
