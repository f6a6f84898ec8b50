package gotest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench/run/virtualtime"
	"nines/bench/scenario"
	"nines/results"
)

// A benchmark is one call of [Suite.Benchmark].
type benchmark struct {
	suite     Suite
	name      string
	overrides string
	cases     []*benchCase
	crashes   *crashWatch
	artifacts string
	unsaid    *virtualtime.StuckError // why it has left virtual time, until that is printed
}

// Benchmark runs each system in each cell of the matrix as a sub-benchmark. See [nines/bench/benchtest.Run].
func (u Suite) Benchmark(b *testing.B) {
	b.Helper()
	r := benchmark{suite: u, name: b.Name(), overrides: os.Getenv(overridesVar)}
	var err error
	if r.cases, err = u.plan(r.overrides); err != nil {
		b.Fatal(err)
	}
	if r.crashes, err = watchForCrash(""); err != nil {
		b.Fatal(err)
	}
	defer r.crashes.close()
	fmt.Print(unitMetadata(r.cases)) // b.Log would indent these lines, and benchstat would then ignore them
	for _, c := range r.cases {
		if c.first.Scenario.Load.Arrivals == scenario.Closed {
			Warn(c.name + " runs a closed loop, so its latency and its ratios of requests understate stalls (coordinated omission).")
		}
	}
	if r.artifacts = artifactDir(b); r.artifacts != "" {
		fmt.Printf("The reports of %s are in %s\n", b.Name(), r.artifacts)
	}
	for _, c := range r.cases {
		b.Run(subBenchmarkName(c.name, cpuList()), func(sub *testing.B) {
			defer func() {
				if sub.Failed() { // package testing propagates a sub-benchmark's failure only in the first repetition of -count
					b.Fail()
				}
			}()
			r.measure(sub, c)
		})
		r.warn()
	}
}

// subBenchmarkName returns the name under which a case runs with the given values of GOMAXPROCS. Package testing appends
// that value to a name unless it is 1, and benchstat would then take the labels kv-1 and kv-2 for one system.
func subBenchmarkName(name, cpus string) string {
	for procs := range strings.SplitSeq(cpus, ",") {
		if strings.TrimSpace(procs) == "1" {
			return results.WithoutProcs(name)
		}
	}
	return name
}

// cpuList returns the value of the flag -cpu of go test, or its default.
func cpuList() string {
	if f := flag.Lookup("test.cpu"); f != nil && f.Value.String() != "" {
		return f.Value.String()
	}
	return strconv.Itoa(runtime.GOMAXPROCS(0))
}

// measure reports one line of results, whose trials all use the same clock.
func (r *benchmark) measure(b *testing.B, c *benchCase) {
	var trials []analysis.Summary
	earlier, wanted := c.done, 0
	for b.Loop() {
		for wanted++; len(trials) < wanted; {
			summary, err := c.runNext(b.Context(), r.crashes, r.artifacts)
			trials = append(trials, summary)
			if stuck, ok := errors.AsType[*virtualtime.StuckError](err); ok && !stuck.RealIO && r.suite.mayLeaveVirtualTime(r.overrides) {
				r.unsaid = stuck
				trials, c.done = nil, earlier
				err = r.leaveVirtualTime()
			}
			if earlier == 0 { // in a later repetition, package testing has already begun the line of the results
				r.warn()
			}
			if err != nil {
				b.Fatal(err)
			}
		}
	}
	report(b, c.metrics(), trials)
	if r.suite.EitherClock {
		b.ReportMetric(1, string(c.first.Scenario.Time)+"-time")
	}
}

func (r *benchmark) leaveVirtualTime() error {
	cases, err := r.suite.inRealTime().plan(r.overrides)
	for i, c := range cases {
		r.cases[i].first = c.first
	}
	return err
}

func (r *benchmark) warn() {
	if r.unsaid != nil {
		warnOfRealTime(r.name, r.unsaid)
		r.unsaid = nil
	}
}
