package analysis

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/base/radixsort"
	"nines/internal/outage"
	"nines/internal/trialkind"
	"nines/results"
)

// TimelineBin is the usual width of a bin of the timeline. A long or sparse trial has wider bins: see
// [Summary].BinMS.
const TimelineBin = 100 * time.Millisecond

// Input is the recorded data of one trial.
type Input struct {
	Facts   results.Facts
	Samples []bench.Sample // in any order
	Txns    []bench.TxnRecord
	Faults  []bench.Interval
	Events  []bench.Event

	Thinned *Thinned // set if Samples are a sample of a long trial
}

// Options are the parameters of the analysis. The zero value selects the defaults.
type Options struct {
	// Cutoff is the time between two operations of a user beyond which the user counts as inactive. The
	// default is the 99th percentile of these times.
	Cutoff time.Duration
	// By, if set, identifies the exact binary that runs the analysis: see [Known].
	By string
}

// Analyze computes the summary of one trial.
//
// A trial's load is its Main operations that were due in the measured period, [0, Duration) from the
// base instant. Counts, ratios and percentiles cover all of them, whenever they completed. Rates cover
// the completions within the measured period, whenever they were due, so that an overloaded system gets
// no credit for responses after the end.
func Analyze(in Input, opts Options) Summary {
	t := newTrial(markReadOnly(in))
	if in.Thinned != nil {
		t.parts = newParts(in.Thinned.record, in.Thinned.Operations, in.Thinned.part)
		t.parts.agents = in.Facts.Agents
		defer t.parts.close()
	}
	s := Summary{Schema: results.Schema, Facts: withoutNames(in.Facts), BinMS: ms(t.timelineBin)}

	probes := t.probes()
	t.forgetUnsent(probes)
	widened := t.withClockErrors()
	if in.Thinned != nil {
		s.Checks = in.Thinned.checks(widened)
	} else {
		s.Checks = widened.checks()
	}
	t.workloadLost = t.workloadFates(widened.losses(s.Checks))
	s.Counts = t.counts()
	s.Throughput, s.Goodput = t.rates()
	s.Response, s.Service, s.Lag, s.Independent = t.overall()
	s.Latency = t.splits()
	s.Timeline = t.timeline()
	s.Heat, s.Roles = t.heat(), t.roles()

	s.SuccessRatio = ratio(float64(s.Counts.Good), float64(s.Counts.Due))
	s.IntervalAvailability = t.intervalAvailability(t.load)
	if e := in.Facts.Elsewhere; e != nil && opts.Cutoff == 0 {
		opts.Cutoff = e.Cutoff
	}
	stretches := t.stretches(t.load, opts.Cutoff)
	s.UserUptime = userUptime(stretches)
	s.SuccessRange, s.SuccessBy = t.successInterval()
	s.overWindows(t, stretches)
	s.Steady = t.steady()
	t.settledAt = s.Steady.From.duration()

	cluster := worstOf(probes.cluster)
	s.Gaps, s.SLO = cluster.gaps, cluster.slo
	s.ByNode, s.ByLabel = probes.byNode(in.Facts.Nodes), probes.labels
	if a := t.application(); a.gaps.Measured {
		s.Application = &a.gaps
	}
	s.ByKind = t.byKind(probes, opts.Cutoff)
	s.Episodes, s.Failovers = t.episodes(probes), t.failoverLosses(probes)
	if t.messages != nil {
		t.addMessages(&s, probes)
	}
	s.InDoubt = t.inDoubt(t.doubts())
	s.Changes, s.Writes = t.leaderChanges(0, t.end), t.writesIn(-bench.Never, bench.Never)
	s.Stale = widened.stale()
	s.PerOp, s.Servers = t.perOp(), t.servers()
	s.Tolerance = t.survivals()
	s.Under = t.perFaultService()

	if in.Thinned != nil {
		in.Thinned.correct(&s, t)
	}
	if in.Facts.OmitsFailures() || t.clientFailed() {
		s.forgetSuccessRatios()
	}
	s.Verdict = worst(s.Checks)
	t.checkValidity(&s)
	s.Valid = !slices.ContainsFunc(s.Gates, func(g Gate) bool { return !g.Pass })
	s.InvalidMetrics = s.invalidMetrics()
	return s
}

// Checks returns the consistency checks of [Analyze], without the cost of its metrics. The input must not be
// thinned.
func Checks(in Input) []Check { return newTrial(in).withClockErrors().checks() }

// withoutNames drops the names for keys and values. They stay in trial.json, and the
// summary's texts already use them.
func withoutNames(f results.Facts) results.Facts {
	f.Wire = nil
	if e := f.Elsewhere; e != nil && e.Names != nil {
		bare := *e
		bare.Names = &bench.Names{Clock: e.Names.Clock}
		f.Elsewhere = &bare
	}
	return f
}

// trial is an [Input] with the sorted indexes that the metrics need.
type trial struct {
	Input
	end          time.Duration   // length of the measured period
	timelineBin  time.Duration   // width of a bin of the timeline
	load         []*bench.Sample // Main operations due in the measured period, sorted by due time
	done         []time.Duration // sorted completion times of successful Main operations
	good         []time.Duration // the subset of done that met the deadline
	due          []time.Duration // sorted due times of load
	served       []time.Duration // the subset of due whose operations were good
	faults       []span          // injected faults, sorted by start; excludes n/a
	leaderStarts []time.Duration // when each leader took over; nil without leader events
	leaders      leadership
	firstWrites  map[leaderTerm]time.Duration // see [trial.firstWritesOfLeaders]
	workloadLost []fate                       // the lost writes that are not in fates
	fates        map[uint64]fate              // the outcome of the write, for each key that was written only once
	messages     *messageHistory              // nil unless the workload is messages
	settledAt    time.Duration                // start of the baseline, which lasts until the first fault
	unobserved   uint64                       // Main operations that were due while the prober was suspended, offline or out of connections
	unsent       []time.Duration              // when those of them were due that the prober had no connection for
	blind        *outage.BlindSpots
	parts        *parts // if Samples is only a sample of a long trial, all of its operations; otherwise nil
}

func (t *trial) kind() trialkind.Kind { return trialkind.Of(&t.Facts) }

// A span is one injected fault, with missing times filled in.
type span struct {
	bench.Interval
	index int           // in Input.Faults
	limit time.Duration // start of the next fault, or the end of the measured period
}

func newTrial(in Input) *trial {
	in.Events = mergeLateTerms(in.Events)
	t := &trial{Input: in, end: in.Facts.Duration}
	operations := int64(len(in.Samples))
	if in.Thinned != nil {
		operations = in.Thinned.Operations
	}
	t.timelineBin = timelineBinOf(t.end, operations)
	t.leaderStarts, t.leaders = t.leaderStartTimes(), newLeadership(in.Facts.Guarantees, in.Events)
	answered, all := 0, 0
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main {
			all++
			if s.Outcome == bench.OK {
				answered++
			}
		}
	}
	t.load, t.done = make([]*bench.Sample, 0, all), make([]time.Duration, 0, answered)
	t.good, t.served = make([]time.Duration, 0, answered), make([]time.Duration, 0, answered)
	for i := range in.Samples {
		s := &in.Samples[i]
		if s.Class != bench.Main {
			continue
		}
		if s.Outcome == bench.OK {
			t.done = append(t.done, s.Done)
			if s.Good(in.Facts.Deadline) {
				t.good = append(t.good, s.Done)
			}
		}
		switch {
		case s.Due < 0 || s.Due >= t.end:
		case away(&in.Facts, s.Due):
			t.unobserved++
		default:
			t.load = append(t.load, s)
		}
	}
	radixsort.Times(t.done)
	radixsort.Times(t.good)
	radixsort.By(t.load, func(s *bench.Sample) time.Duration { return s.Due })
	t.due = make([]time.Duration, len(t.load))
	for i, s := range t.load {
		t.due[i] = s.Due
		if s.Good(in.Facts.Deadline) {
			t.served = append(t.served, s.Due)
		}
	}
	t.faults = spans(in.Faults, t.end)
	t.firstWrites = t.firstWritesOfLeaders()
	t.fates, t.messages, t.blind = t.writtenOnce(), t.compareMessages(), t.blindSpots()
	return t
}

// spans returns the injected faults. A fault that was not healed lasts until the end. Imported histories
// mark that with [bench.Never].
func spans(faults []bench.Interval, end time.Duration) []span {
	var out []span
	for i, f := range faults {
		if f.NA != "" {
			continue
		}
		if f.HealFrom < f.Start || f.HealFrom == bench.Never {
			f.HealFrom = max(f.Start, end)
		}
		if f.End < f.HealFrom || f.End == bench.Never {
			f.End = max(f.HealFrom, end)
		}
		out = append(out, span{Interval: f, index: i, limit: end})
	}
	slices.SortStableFunc(out, func(a, b span) int { return cmp.Compare(a.Start, b.Start) })
	for i := range out {
		for _, later := range out[i+1:] {
			if later.Start > out[i].Start {
				out[i].limit = min(later.begins(), end)
				break
			}
		}
	}
	return out
}

// healthyUntil returns the start of the first fault, or the end of the measured period if there was
// none.
func (t *trial) healthyUntil() time.Duration {
	if len(t.faults) == 0 {
		return t.end
	}
	return min(max(0, t.faults[0].begins()), t.end)
}

// unaffectedUntil returns the due time of the earliest operation that was in flight at a given time,
// such as the start of a fault, and could still have met its deadline. Such operations are attributed to
// the period after that time. With cross-region latencies, they could otherwise make up the slowest 1%
// of the period before it.
func (t *trial) unaffectedUntil(at time.Duration) time.Duration {
	first := at
	for i := countBetween(t.due, 0, at) - 1; i >= 0 && at-t.due[i] < t.Facts.Deadline; i-- {
		if t.load[i].Done > at {
			first = t.due[i]
		}
	}
	return first
}

// begins returns the start of the fault or, if other faults prepared the cluster for it, the start of
// the first of those.
func (f span) begins() time.Duration {
	if f.Staged > 0 {
		return f.Staged
	}
	return f.Start
}

// countBetween counts the values of a sorted list that lie in [from, to).
func countBetween(rising []time.Duration, from, to time.Duration) int {
	lo, _ := slices.BinarySearch(rising, from)
	hi, _ := slices.BinarySearch(rising, to)
	return max(0, hi-lo)
}

func (t *trial) counts() Counts { return countsOf(t.load, t.Facts.Deadline) }

func countsOf(ops []*bench.Sample, deadline time.Duration) Counts {
	var c Counts
	for _, s := range ops {
		c.add(s, s.Good(deadline))
	}
	return c
}

func (c *Counts) add(s *bench.Sample, good bool) {
	c.Due++
	switch s.Outcome {
	case bench.OK:
		c.OK++
	case bench.Rejected:
		c.Rejected++
		c.addReason(s)
	case bench.Dropped:
		c.Dropped++
	default:
		c.Unknown++
	}
	if good {
		c.Good++
	}
}

// rates returns the successful and the good completions per second in the measured period.
func (t *trial) rates() (throughput, goodput float64) {
	seconds := t.end.Seconds()
	return ratio(float64(countBetween(t.done, 0, t.end)), seconds), ratio(float64(countBetween(t.good, 0, t.end)), seconds)
}

// perOp divides the cost of the measured period by its successful operations. These include the probes,
// which also contribute to the cost.
func (t *trial) perOp() PerOp {
	if !t.kind().HasNodeStates() {
		return PerOp{nan, nan, nan, nan}
	}
	n := float64(t.succeeded())
	per := func(total float64) float64 { return ratio(total, n) }
	cpu := per(float64(t.Facts.CPU) / float64(time.Microsecond))
	if t.Facts.Virtual || t.Facts.Unmetered() { // CPU time was not modeled or not measured
		cpu = nan
	}
	if t.Facts.Uncounted {
		return PerOp{cpu, nan, nan, nan}
	}
	return PerOp{
		CPU:      cpu,
		Messages: per(float64(t.Facts.Cost.Messages)),
		Bytes:    per(float64(t.Facts.Cost.Bytes)),
		Syncs:    per(float64(t.Facts.Cost.Syncs)),
	}
}

// succeeded counts the operations that succeeded in the measured period, including probes.
func (t *trial) succeeded() (n int) {
	if t.Thinned != nil {
		return int(t.Thinned.exact.succeeded)
	}
	for i := range t.Samples {
		if s := &t.Samples[i]; s.Outcome == bench.OK && s.Class != bench.Delivery && s.Done >= 0 && s.Done < t.end {
			n++
		}
	}
	return n
}

// servers returns the servers' resource usage, or nil if the nodes are not separate processes.
func (t *trial) servers() *Servers {
	u := t.Facts.Usage
	if u == nil || u.Servers == nil {
		return nil
	}
	n := t.succeeded()
	if n == 0 {
		return nil
	}
	return &Servers{CPU: float64(u.Servers.CPU) / float64(time.Microsecond) / float64(n), Memory: float64(u.Servers.Memory) / 1e6}
}
