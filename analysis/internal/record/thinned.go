package record

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path/filepath"

	"nines/bench"
	"nines/results"
)

// A trial of several hours does not fit in memory. One pass over its samples then counts all operations,
// and keeps all probes and a random sample of the load for percentiles, user-uptime and episodes. Counts
// are exact, and metrics from the sample are flagged. The consistency checks use all operations, one part
// at a time.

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

// packedChecks takes the place of DefaultChecks in a packed trial, whose memory would otherwise grow with the CPUs.
const packedChecks = 40_000

// Thinned describes how a long trial was sampled.
type Thinned struct {
	Operations int64   `json:"operations"`  // total recorded
	LoadShare  float64 `json:"load_share"`  // fraction of the load in the random sample
	CheckShare float64 `json:"check_share"` // fraction of the operations that were checked: 1, unless no check applied or one could not run
	Checked    int     `json:"checked"`     // the number of those operations

	file     File
	exact    *ExactCounts // nil if the whole load is kept
	requests []Request    // all requests of a request log
}

// ReadThinned is like [Read], but keeps only a sample of a long trial. It always loads a transactional
// trial fully, because its transactions are in another file, and an imported history other than a
// request log, which has already fit in memory. adjust, if not nil, modifies the facts before anything is counted.
func ReadThinned(dir string, opts Thinning, adjust func(*results.Facts)) (Input, error) {
	return ReadPacked(dir, opts, adjust, math.MaxInt64)
}

// PackAbove is the number of operations above which a watch is packed, which costs CPU time.
const PackAbove = 400_000

// ReadPacked is like [ReadThinned], but it packs the samples of a watch with more than packAbove operations, and
// leaves Samples empty.
func ReadPacked(dir string, opts Thinning, adjust func(*results.Facts), packAbove int64) (Input, error) {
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
	kind := results.KindOf(&r.Facts)
	if kind.IsImported() && opts.Whole == 0 {
		whole = wholeLog
	}
	pack := n > packAbove && kind.OnlyObserves() && !kind.IsImported()
	if e := r.Facts.Elsewhere; r.Facts.Txns || e != nil && e.Log == nil || n <= whole && !pack {
		in, err := Read(dir)
		if adjust != nil {
			adjust(&in.Facts)
		}
		return in, err
	}
	if adjust != nil {
		adjust(&r.Facts)
	}
	in, err := withoutOperations(dir, r)
	if err != nil {
		return Input{}, err
	}
	file := File{Path: path, Operations: n, PartSize: cmp.Or(opts.Checks, DefaultChecks)}
	if pack {
		file.PartSize = cmp.Or(opts.Checks, packedChecks)
		in.packed = &packed{file: file}
	}
	each := func(do func([]bench.Sample) error) error { return results.EachSamples(path, do) }
	if n <= whole {
		err = in.keep(each, func(*bench.Sample) bool { return true })
	} else if err = in.thin(n, each, opts); err == nil {
		in.Thinned.file = file
	}
	return in, err
}

// wholeLog is the number of requests up to which a request log is loaded fully. Its outages are exact
// even if it is sampled.
const wholeLog = 1_000_000

// ReadLog loads a request log with n requests. It calls each with a callback, to which each must pass
// all requests in batches. Like [ReadThinned], it keeps only a sample of a long log.
func ReadLog(facts results.Facts, faults []bench.Interval, n int64, each func(func([]bench.Sample) error) error) (in Input, err error) {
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
	load := cmp.Or(opts.Load, DefaultLoad)
	if f := &in.Facts; f.SLOBin > 0 && f.Duration/f.SLOBin > maxSLOBins {
		return fmt.Errorf("time buckets of %v would divide the measured period of %v into %d, but the limit is %d: want wider buckets", f.SLOBin, f.Duration, int64(f.Duration/f.SLOBin), maxSLOBins)
	}
	th := &Thinned{Operations: n, LoadShare: min(1, float64(load)/float64(n)), file: File{Operations: n, PartSize: DefaultChecks}}
	if in.Facts.Probing { // the load also measures outages, so keep all of it
		th.LoadShare = 1
	} else {
		th.exact = new(newExactCounts(&in.Facts, in.leadIn(), n))
	}
	keep := uint64(th.LoadShare * math.MaxUint64)
	if in.packed == nil { // preallocate, because growing the slice would briefly double its memory
		in.Samples = make([]bench.Sample, 0, int64(float64(load)*1.01)+min(n, probesOf(&in.Facts)))
	}
	at := uint64(0)
	traffic := UsesTraffic(&in.Facts)
	if traffic {
		th.requests = make([]Request, 0, n)
	}
	in.Thinned = th
	return in.keep(each, func(s *bench.Sample) bool {
		if th.exact != nil {
			th.exact.add(s)
		}
		if traffic {
			th.requests = appendRequest(th.requests, s, in.Facts.Elsewhere)
		}
		at++
		counted := s.Class == bench.Delivery || s.Class == bench.Attempt // only the checks need these, and they read the file
		return !counted && (s.Class != bench.Main || in.Facts.Probing || Mix(at) <= keep)
	})
}

// keep streams the samples, and stores those that are wanted.
func (in *Input) keep(each func(func([]bench.Sample) error) error, wanted func(*bench.Sample) bool) error {
	var kept []*bench.Sample
	return each(func(group []bench.Sample) error {
		kept = kept[:0]
		for i := range group {
			if wanted(&group[i]) {
				kept = append(kept, &group[i])
			}
		}
		if in.packed != nil {
			in.packed.add(kept)
			return nil
		}
		for _, s := range kept {
			in.Samples = append(in.Samples, *s)
		}
		return nil
	})
}

// probesOf slightly underestimates the number of probes in a trial.
func probesOf(f *results.Facts) int64 {
	if f.Probe <= 0 {
		return 0
	}
	return int64(len(f.Nodes)) * int64((f.Warmup+f.Duration)/f.Probe)
}

// Mix is the finalizer of SplitMix64 (Steele, Lea and Flood, OOPSLA 2014). It makes consecutive numbers
// look random, and is the same in every analysis.
func Mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Exact returns the counts of all operations of a long trial, or nil if its whole load is in memory.
func (t *Trial) Exact() *ExactCounts {
	if t.Thinned == nil {
		return nil
	}
	return t.Thinned.exact
}

// Scale is the factor from a number of requests in Samples to their number in the trial.
func (t *Trial) Scale() float64 {
	if t.Thinned == nil {
		return 1
	}
	return 1 / t.Thinned.LoadShare
}

// A File has all operations of a long trial.
type File struct {
	Path       string
	Operations int64
	PartSize   int // how many of them to check at a time
}

// File returns the file of a long trial. long is false if Samples has all operations.
func (t *Trial) File() (file File, long bool) {
	switch {
	case t.packed != nil:
		return t.packed.file, true
	case t.Thinned != nil:
		return t.Thinned.file, true
	}
	return File{}, false
}

// IsPacked reports whether [ReadPacked] has packed an input.
func IsPacked(in *Input) bool { return in.packed != nil }
