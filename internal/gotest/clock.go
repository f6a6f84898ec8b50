package gotest

import (
	"fmt"
	"runtime"
	"slices"

	"nines/bench/scenario"
	"nines/internal/explore"
	"nines/internal/run/virtualtime"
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
