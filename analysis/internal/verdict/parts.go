package verdict

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"nines/analysis/internal/record"
	"nines/analysis/linear"
	"nines/bench"
	"nines/results"
	"nines/results/spill"
)

// The checks of a trial that does not fit in memory treat each key independently. Its operations are
// therefore partitioned by key and checked one part at a time.

const (
	// maxPartsInMemory limits the parts of normal size that are loaded at once. A larger part, which has
	// a hot key, counts as several.
	maxPartsInMemory = 16
	// maxOpsPerPart limits the operations of one part, which take 150 to 200 bytes each.
	maxOpsPerPart = 20_000_000
	// minOpsToCollect is the size from which the memory of a part is worth a garbage collection.
	minOpsToCollect = 10_000
)

// parts holds the operations of a long trial. They are partitioned on first use.
type parts struct {
	record  string // path of samples.parquet
	size    int    // target number of operations per part
	maxOps  int    // larger parts are not loaded
	list    []part
	agents  []results.Agent // the load agents, whose clock errors widen the operations
	file    *spill.File     // nil until divide is called
	err     error           // the error from divide
	checked int             // operations that the last check examined
	others  int             // samples of watchers and of beliefs, which are in no part, and are checked as a whole

	isOnKeys func(*bench.Sample) bool // selects the samples of the parts; nil selects all
}

// A part is some operations that are checked together.
type part struct {
	index int  // in the file
	moved bool // it has values that [parts.split] moved out of another part, which stands for their keys
}

func newParts(record string, operations int64, size int) *parts {
	p := &parts{record: record, size: size, maxOps: maxOpsPerPart}
	for i := range int(operations/int64(size)) + 1 {
		p.list = append(p.list, part{index: i})
	}
	return p
}

// length returns the number of operations in a part.
func (p *parts) length(i int) int { return p.file.Len(p.list[i].index) }

// divide partitions the samples into a temporary file, once.
func (p *parts) divide() error {
	if p.file != nil || p.err != nil {
		return p.err
	}
	p.file, p.err = spill.Create(filepath.Dir(p.record), len(p.list))
	if p.err != nil { // the trial's directory may be read-only
		p.file, p.err = spill.Create("", len(p.list))
	}
	if p.err != nil {
		return p.err
	}
	p.err = results.EachSamples(p.record, func(group []bench.Sample) error {
		for i := range group {
			if p.isOnKeys != nil && !p.isOnKeys(&group[i]) {
				p.others++
				continue
			}
			if err := p.file.Add(int(record.Mix(group[i].Key)%uint64(len(p.list))), &group[i]); err != nil {
				return err
			}
		}
		return nil
	})
	for i := range len(p.list) {
		if p.err == nil && p.length(i) > hotFactor*p.size {
			p.err = p.split(i)
		}
	}
	return p.err
}

// close removes the temporary file.
func (p *parts) close() {
	if p.file != nil {
		p.file.Close()
	}
}

// each calls do with the operations of each part, largest first, and concurrently as far as CPUs and
// memory allow. It returns one error, or nil, per part.
func (p *parts) each(do func(part int, ops []bench.Sample)) []error {
	if err := p.divide(); err != nil {
		return slices.Repeat([]error{err}, len(p.list))
	}
	order := make([]int, len(p.list))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(p.length(b), p.length(a)) })
	workers, room := make(chan struct{}, runtime.GOMAXPROCS(0)), make(chan struct{}, maxPartsInMemory)
	errs := make([]error, len(p.list))
	var all sync.WaitGroup
	for _, i := range order {
		takes := min(maxPartsInMemory, 1+p.length(i)/p.size)
		workers <- struct{}{}
		for range takes {
			room <- struct{}{}
		}
		all.Go(func() {
			defer func() {
				for range takes {
					<-room
				}
				<-workers
			}()
			ops, err := p.read(i)
			if errs[i] = err; err == nil {
				do(i, ops)
			}
			if takes > 1 && len(ops) >= minOpsToCollect { // free this large part before the next one is loaded
				runtime.GC()
			}
		})
	}
	all.Wait()
	return errs
}

func (p *parts) read(i int) ([]bench.Sample, error) {
	if n := p.length(i); n > p.maxOps {
		return nil, fmt.Errorf("%d operations are on one key or a few keys, but at most %d can be checked in memory", n, p.maxOps)
	}
	ops, err := p.file.Read(p.list[i].index)
	widenByClockError(ops, p.agents)
	return ops, err
}

// check runs a per-key check on every part and joins the results. It also returns the operations of the
// witness, which the result's Bad indexes.
func (p *parts) check(check func(ops []bench.Sample) linear.Result) (linear.Result, []bench.Sample) {
	_ = p.divide() // it determines the number of parts, and each returns its error
	says, shown := make([]linear.Result, len(p.list)), make([][]bench.Sample, len(p.list))
	one := func(i int, ops []bench.Sample) {
		says[i] = check(ops)
		if p.list[i].moved && says[i].Verdict != linear.Illegal { // another part has its keys and their final reads
			says[i] = linear.Tally{Ops: says[i].Ops, Says: linear.Words{Legal: "%d operations on %d further keys"}}.Result()
		}
		shown[i] = pick(ops, says[i].Bad)
	}
	p.checked = 0
	for i, err := range p.each(one) {
		if err != nil {
			says[i] = linear.Tally{Open: 1, Why: "not all keys could be checked: " + err.Error()}.Result()
			continue
		}
		p.checked += p.length(i)
	}
	whole, first := linear.Join(says)
	if others := p.writersOf(unwritten(shown[first])); len(others) > 0 {
		if ops, err := p.read(first); err == nil {
			one(first, append(ops, others...))
			whole, first = linear.Join(says)
		}
	}
	return whole, shown[first]
}

// pick copies the selected operations, and rewrites indices to point to the copies.
func pick(ops []bench.Sample, indices []int) (out []bench.Sample) {
	for n, i := range indices {
		out = append(out, ops[i])
		indices[n] = n
	}
	return out
}

// unwritten returns the values that one of the operations read and none of them wrote.
func unwritten(shown []bench.Sample) map[uint64]bool {
	values := map[uint64]bool{}
	for i := range shown {
		if s := &shown[i]; s.Outcome == bench.OK && s.Kind != bench.Write && s.Result != bench.IdleValue {
			values[s.Result] = true
		}
	}
	for i := range shown {
		if s := &shown[i]; s.Kind != bench.Read {
			delete(values, s.Arg)
		}
	}
	return values
}

// writersOf returns the writes of the given values to any key. A write in another part may explain a
// value that was read.
func (p *parts) writersOf(values map[uint64]bool) (out []bench.Sample) {
	if len(values) == 0 {
		return nil
	}
	var mu sync.Mutex
	p.each(func(_ int, ops []bench.Sample) {
		for i := range ops {
			if s := &ops[i]; s.Kind == bench.Write && values[s.Arg] && (s.Outcome == bench.OK || s.Outcome == bench.Unknown) {
				mu.Lock()
				out = append(out, withProof(s, ops)...)
				mu.Unlock()
			}
		}
	})
	return out
}

// withProof returns a write and, if it was not answered, the first read which shows that it took effect.
func withProof(write *bench.Sample, ops []bench.Sample) []bench.Sample {
	at := slices.IndexFunc(ops, func(s bench.Sample) bool {
		return s.Kind == bench.Read && s.Outcome == bench.OK && s.Key == write.Key && s.Result == write.Arg && s.Done >= write.Sent
	})
	if write.Outcome == bench.OK || at < 0 {
		return []bench.Sample{*write}
	}
	return []bench.Sample{*write, ops[at]}
}

// checkPerKey runs a per-key check, in parts for a long trial. The result's indices refer to the
// returned operations.
func (t *trial) checkPerKey(r registers, check func(ops []bench.Sample) linear.Result) (linear.Result, registers) {
	if t.parts == nil {
		return check(r.ops), r
	}
	got, shown := t.parts.check(check)
	t.Samples = shown
	return got, registers{ops: shown}
}
