package runner

import (
	"runtime"
	"slices"
	"time"

	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
)

// duration estimates how long the trials take on this machine.
func (j Jobs) duration(at assembly.Pace, todo []assembly.Trial) time.Duration {
	return j.durationOn(at, runtime.GOMAXPROCS(0), j.Limit(todo, false), todo)
}

// durationOn estimates how long the trials take on a machine that runs at most limit at once. It follows [dispatcher]
// and [admission] on an idle machine.
func (j Jobs) durationOn(at assembly.Pace, cpus, limit int, todo []assembly.Trial) time.Duration {
	together := limit
	if j == AutoJobs { // servers are limited by their CPU time, whereas in-process systems under faults hardly use any
		together = min(limit, max(1, int(float64(cpus)*maxCPU/assumedDemand)))
	}
	var virtual, alone, start time.Duration
	var ends []time.Duration // of the trials in real time that may be running together
	for _, p := range todo {
		switch d := at.Duration(p); {
		case p.Virtual():
			virtual += d
		case together == 1 || !j.shares(p):
			alone += d
		case len(ends) < together:
			ends = append(ends, start+d)
			start += admissionInterval
		default:
			first := slices.Index(ends, slices.Min(ends))
			start = max(start, ends[first])
			ends[first] = start + d
			start += admissionInterval
		}
	}
	return virtual/time.Duration(limit) + alone + slices.Max(append(ends, 0))
}

// speedup returns how many of the trials are expected to run at once, on average.
func (j Jobs) speedup(todo []assembly.Trial) float64 {
	return max(1, float64(new(estimator).left(todo))/float64(max(1, j.duration(assembly.Usual, todo))))
}

// NominalDuration is like the usual value of [Estimate], but for a machine with two CPUs and enough memory, so it is the same everywhere.
func NominalDuration(runs ...Pending) time.Duration {
	const cpus = 2
	return sumDurations(runs, func(r Pending) time.Duration {
		limit := trialsPerCPU * cpus
		if r.Trials[0].Virtual() {
			limit = cpus
		}
		return r.Jobs.durationOn(assembly.Usual, cpus, limit, r.Trials)
	})
}

// Estimate estimates how long runs take, one after another. A search counts with its time limit.
func Estimate(runs ...Pending) console.Estimate {
	total := func(at assembly.Pace) time.Duration {
		return sumDurations(runs, func(r Pending) time.Duration { return r.Jobs.duration(at, r.Trials) })
	}
	return console.Estimate{Least: total(assembly.Fast), Usual: total(assembly.Usual), Most: total(assembly.Slow)}
}

func sumDurations(runs []Pending, ofTrials func(Pending) time.Duration) (total time.Duration) {
	for _, r := range runs {
		switch {
		case r.Search != nil:
			total += time.Duration(len(r.Scenario.Systems)) * r.Search.TimeLimit
		case r.Exploration != nil:
			total += r.Exploration.Takes
		case len(r.Trials) > 0:
			total += ofTrials(r)
		}
	}
	return total
}
