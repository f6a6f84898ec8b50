package gotest

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"nines/bench/explore"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/run/watchdog"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/internal/stacks"
)

// mayLeaveVirtualTime reports whether the test goes on in real time if its virtual time sticks.
func (u Suite) mayLeaveVirtualTime(overrideList string) bool {
	sets, _ := parseOverrides(overrideList) // an error has already ended the test
	chosen := slices.ContainsFunc(sets, func(o override) bool { return o.Path == "time" })
	return u.EitherClock && !chosen && !explore.IsGiven(explore.GivenPaths(u.Scenario, nil), "time")
}

// inRealTime returns the suite with which a test goes on.
func (u Suite) inRealTime() Suite {
	for range 2 { // this empties every sync.Pool, whose timers and channels must not be used outside their bubble
		runtime.GC()
	}
	u.Sets = append(slices.Clone(u.Sets), scenario.Set{Path: "time", Value: string(scenario.Real)})
	return u
}

func warnOfRealTime(test string, stuck *virtualtime.StuckError) {
	Warn(fmt.Sprintf("%s goes on in real time, which is much slower, because its virtual clock stopped at %v.\n%s", test, stuck.At, stuck.Cause))
}

// runInRealTime fails a trial that hangs, with its stacks. The timeout of go test does not apply to benchmarks.
func runInRealTime(ctx context.Context, x *setup.Spec, cfg trial.Config) (trial.Result, error) {
	if x.IsService() { // its cluster looks for deadlocks itself, which takes a minute without progress
		return trial.Run(ctx, cfg)
	}
	const realServers = false
	w := watchdog.Watchdog{
		Timeout: watchdog.Timeouts(x, realServers),
		Grace:   5 * time.Second,
		Stacks: func() (string, error) {
			return "these are all distinct stacks:\n\n" + stacks.Distinct(stacks.All()), nil
		},
	}
	return w.Run(ctx, cfg)
}
