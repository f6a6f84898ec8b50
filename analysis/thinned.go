package analysis

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"time"

	"nines/bench"
	"nines/internal/trialkind"
	"nines/results"
)

// A trial of several hours does not fit in memory. One pass over its samples then counts all operations,
// and keeps all probes and a random sample of the load for percentiles, user-uptime and episodes. Counts
// are exact, and metrics from the sample are flagged. The consistency checks use all operations: see
// [parts].

// Thinning controls how much of a long trial is kept in memory. The zero value selects the defaults.
type Thinning struct {
	Whole  int64 // trials with up to this many operations are loaded fully
	Load   int64 // a longer trial keeps about this many workload operations
	Checks int   // operations that each CPU checks at a time, approximately
}

// Defaults of [Thinning].
const (
	DefaultWhole  = 4_000_000
	DefaultLoad   = 500_000
	DefaultChecks = 400_000
)

// Thinned describes how a long trial was sampled.
type Thinned struct {
	Operations int64   `json:"operations"`  // total recorded
	LoadShare  float64 `json:"load_share"`  // fraction of the load in the random sample
	CheckShare float64 `json:"check_share"` // fraction of the operations that were checked: 1, unless no check applied or one could not run
	Checked    int     `json:"checked"`     // the number of those operations

	record   string // path of the samples file
	part     int    // operations checked at a time
	exact    exactCounts
	requests []compactRequest // all requests of a request log
}

// exactCounts counts the load of a trial in one streaming pass.
type exactCounts struct {
	facts       *results.Facts
	end         time.Duration
	counts      Counts
	done, good  uint64        // successful and good Main completions in the measured period
	succeeded   uint64        // successful completions of all classes
	slowest     time.Duration // the highest response time of a successful operation
	timeline    []Bin
	timelineBin time.Duration
	grid        binned
	goods, all  []int64 // good and total operations, by bin of the window grid
	slo         []struct{ due, good uint32 }
}

// maxSLOBins limits the time buckets for interval availability in a trial that is too long to hold in
// memory.
const maxSLOBins = 100_000_000

func newExactCounts(f *results.Facts, operations int64) exactCounts {
	bin := timelineBinOf(f.Duration, operations)
	t := trial{Input: Input{Facts: *f}, end: f.Duration, timelineBin: bin}
	y := exactCounts{facts: f, end: f.Duration, grid: t.binned(), timeline: make([]Bin, (f.Duration+bin-1)/bin), timelineBin: bin}
	y.goods, y.all = make([]int64, y.grid.count()+1), make([]int64, y.grid.count()+1)
	if f.SLOBin > 0 {
		y.slo = make([]struct{ due, good uint32 }, f.Duration/f.SLOBin+1)
	}
	return y
}

func (y *exactCounts) add(s *bench.Sample) {
	good := s.Good(y.facts.Deadline)
	if s.Outcome == bench.OK && s.Class != bench.Delivery && s.Done >= 0 && s.Done < y.end {
		y.succeeded++
		if s.Class == bench.Main {
			y.done++
			y.timeline[s.Done/y.timelineBin].Done++
			if good {
				y.good++
			}
		}
	}
	if s.Class != bench.Main || s.Due < 0 || s.Due >= y.end || away(y.facts, s.Due) {
		return
	}
	y.counts.add(s, good)
	if s.Outcome == bench.OK {
		y.slowest = max(y.slowest, s.Response())
	}
	bin, slo := &y.timeline[s.Due/y.timelineBin], s.Due/max(1, y.facts.SLOBin)
	bin.Due++
	y.all[s.Due/y.grid.bin]++
	if y.slo != nil {
		y.slo[slo].due++
	}
	if !good {
		if s.Outcome == bench.OK {
			bin.Late++
		}
		return
	}
	bin.Good++
	y.goods[s.Due/y.grid.bin]++
	if y.slo != nil {
		y.slo[slo].good++
	}
}

// LoadThinned is like [Load], but keeps only a sample of a long trial. It always loads a transactional
// trial fully, because its transactions are in another file, and an imported history other than a
// request log, which has already fit in memory. adjust, if not nil, modifies the facts before anything is counted.
func LoadThinned(dir string, opts Thinning, adjust func(*results.Facts)) (Input, error) {
	path := filepath.Join(dir, results.SamplesFile)
	n, err := results.CountSamples(path)
	if err != nil {
		return Input{}, err
	}
	whole := opts.Whole
	if whole == 0 {
		whole = DefaultWhole
	}
	r, err := results.ReadTrial(dir)
	if err != nil {
		return Input{}, err
	}
	if trialkind.Of(&r.Facts).IsImported() && opts.Whole == 0 {
		whole = wholeLog
	}
	if e := r.Facts.Elsewhere; r.Facts.Txns || e != nil && e.Log == nil || n <= whole {
		in, err := Load(dir)
		if adjust != nil {
			adjust(&in.Facts)
		}
		return in, err
	}
	if adjust != nil {
		adjust(&r.Facts)
	}
	in := Input{Facts: r.Facts, Faults: r.Faults, Events: r.Events}
	err = in.thin(n, func(do func([]bench.Sample) error) error { return results.EachSamples(path, do) }, opts)
	if err == nil {
		in.Thinned.record = path
	}
	return in, err
}

// wholeLog is the number of requests up to which a request log is loaded fully. Its outages are exact
// even if it is sampled.
const wholeLog = 1_000_000

// LoadLog loads a request log with n requests. It calls each with a callback, to which each must pass
// all requests in batches. Like [LoadThinned], it keeps only a sample of a long log.
func LoadLog(facts results.Facts, faults []bench.Interval, n int64, each func(func([]bench.Sample) error) error) (in Input, err error) {
	in = Input{Facts: facts, Faults: faults}
	if e := facts.Elsewhere; e == nil || e.Log == nil {
		return in, errors.New("the history is not a request log")
	}
	if n > wholeLog {
		err = in.thin(n, each, Thinning{})
		return in, err
	}
	in.Samples = make([]bench.Sample, 0, n)
	err = each(func(batch []bench.Sample) error {
		in.Samples = append(in.Samples, batch...)
		return nil
	})
	return in, err
}

// thin streams the samples, counts all of them and keeps some.
func (in *Input) thin(n int64, each func(func([]bench.Sample) error) error, opts Thinning) error {
	load, part := opts.Load, opts.Checks
	if load == 0 {
		load = DefaultLoad
	}
	if part == 0 {
		part = DefaultChecks
	}
	if f := &in.Facts; f.SLOBin > 0 && f.Duration/f.SLOBin > maxSLOBins {
		return fmt.Errorf("time buckets of %v would divide the measured period of %v into %d, but the limit is %d: want wider buckets", f.SLOBin, f.Duration, int64(f.Duration/f.SLOBin), maxSLOBins)
	}
	th := &Thinned{Operations: n, LoadShare: min(1, float64(load)/float64(n)), part: part, exact: newExactCounts(&in.Facts, n)}
	if in.Facts.Probing { // the load also measures outages, so keep all of it
		th.LoadShare = 1
	}
	keep := uint64(th.LoadShare * math.MaxUint64)
	// Preallocate, because growing the slice would briefly double its memory.
	in.Samples = make([]bench.Sample, 0, int64(float64(load)*1.01)+min(n, probesOf(&in.Facts)))
	at := uint64(0)
	traffic := usesTraffic(&in.Facts)
	if traffic {
		th.requests = make([]compactRequest, 0, n)
	}
	err := each(func(group []bench.Sample) error {
		for i := range group {
			s := &group[i]
			th.exact.add(s)
			if traffic {
				th.requests = appendRequest(th.requests, s, in.Facts.Elsewhere)
			}
			if at++; s.Class != bench.Delivery && (s.Class != bench.Main || in.Facts.Probing || mix(at) <= keep) {
				in.Samples = append(in.Samples, *s)
			}
		}
		return nil
	})
	in.Thinned = th
	return err
}

// probesOf slightly underestimates the number of probes in a trial.
func probesOf(f *results.Facts) int64 {
	if f.Probe <= 0 {
		return 0
	}
	return int64(len(f.Nodes)) * int64((f.Warmup+f.Duration)/f.Probe)
}

// mix is the finalizer of SplitMix64 (Steele, Lea and Flood, OOPSLA 2014). It makes consecutive numbers
// look random, and is the same in every analysis.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// correct replaces the estimates from the sample with the exact counts.
func (th *Thinned) correct(s *Summary, t *trial) {
	y, seconds := &th.exact, t.end.Seconds()
	s.Thinned = th
	s.Counts = y.counts
	cmp.Or(s.Response.Successful, &s.Response).Max = ms(y.slowest)
	s.Throughput, s.Goodput = ratio(float64(y.done), seconds), ratio(float64(y.good), seconds)
	s.SuccessRatio = ratio(float64(y.counts.Good), float64(y.counts.Due))
	s.Downtime, s.DowntimeYear = downtime(s.SuccessRatio, t.end), downtime(s.SuccessRatio, year)
	s.IntervalAvailability = y.intervalAvailability()
	ops := newSums(y.grid, y.goods, y.all)
	s.Windows.Ops, s.Alerts = ops.curve(y.grid.lengths()), t.alerts(ops)
	for i := range s.Timeline {
		b := &s.Timeline[i]
		b.Due, b.Good, b.Done = y.timeline[i].Due, y.timeline[i].Good, y.timeline[i].Done
		b.Late = y.timeline[i].Late
	}
	by := 1 / th.LoadShare
	for _, f := range []*float64{&s.Steady.Rate.Mean, &s.Steady.Rate.Lo, &s.Steady.Rate.Hi} {
		*f *= by
	}
	for i := range s.Episodes {
		s.Episodes[i].Baseline *= by
		s.Episodes[i].LostOps *= by
	}
}

func (y *exactCounts) intervalAvailability() float64 {
	if y.slo == nil {
		return nan
	}
	var up, all float64
	for _, b := range y.slo {
		if b.due == 0 {
			continue
		}
		all++
		if float64(b.good) >= y.facts.SLOTarget*float64(b.due) {
			up++
		}
	}
	return ratio(up, all)
}

// checks runs the consistency checks on all operations.
func (th *Thinned) checks(t *trial) []Check {
	showing := *t // a copy, because the checks replace its samples with a witness
	out := showing.checks()
	if th.Checked = t.parts.checked; t.messages != nil && t.messages.unreadable == nil {
		th.Checked = int(th.Operations)
	}
	th.CheckShare = float64(th.Checked) / float64(th.Operations)
	return out
}

// samplingGate warns that some metrics come from a sample of the load.
func (th *Thinned) samplingGate() Gate {
	return warning("whole record", false,
		fmt.Sprintf("Percentiles, user-uptime, breakdowns and episodes are computed from a random %.3g%% of the requests. Counts, rates and windows cover all %d operations.", 100*th.LoadShare, th.Operations),
		"The trial has more operations than the analysis holds in memory. If every request must count, run several shorter trials.")
}
