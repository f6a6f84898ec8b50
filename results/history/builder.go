package history

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/table"
	"nines/internal/text"
	"nines/results"
)

// A builder collects the operations of a file as they are parsed, and then builds a History.
type builder struct {
	path          string
	format        string
	opts          Options
	book          table.Book
	estimateCount func(word string) int64 // estimates how often a word occurs in the file; see [text.File.About]

	keys, values, sessions idTable
	nodes                  nodeNames
	users                  userNames

	samples []bench.Sample
	txns    []bench.TxnRecord
	faults  []bench.Interval
	notes   []string

	negatives []negative
	skipped   []Problems // those of each damaged line
	lacking   int        // the missing operations that may be earlier than some that the file has

	classified   []classifiedRow // of an export
	unclassified int             // the rows whose class is invalid

	object           bench.Object // the data type of the keys, if known; empty for registers
	numeric          bool         // values are integers rather than identifiers
	addWithoutResult bool         // some add has no result
	balances         bool         // Jepsen's bank: transfers have no results, and reads return all accounts
	hasTransfers     bool
	mutex            bool // Jepsen's mutex: registers are held or free
	namedAccounts    bool // a map of balances had keys that are not numbers

	hasDue, hasUser bool
	untimed         bool
	noNodes         bool   // no operation names a node
	exported        bool   // the file was exported by nines
	firstShard      string // the first that a probe of such a file names
	sharded         bool   // its probes name several shards
	sawZero         bool
	wroteZero       bool
	nulls           map[uint64]string     // null-like words that occurred, by their value ID
	wroteNull       map[uint64]bool       // the null-like words that were also written, and so are real values
	quotedValue     string                // the first string that looks like a value of another type
	absentTexts     []string              // the texts that stand for an absent key
	clock           bench.Clock           // the file's time unit and base
	unitNote        string                // a note about times that appear to be in another unit
	appended, wrote bool                  // whether any transaction appended, or wrote
	uses            map[uint64]bench.Kind // how transactions read a key: List or Read
}

func newBuilder(path string, opts Options) *builder {
	opts.Bin = cmp.Or(opts.Bin, DefaultBin)
	opts.Initial = string(normalizeBool(normalizeNumber([]byte(opts.Initial))))
	if path == text.Stdin {
		opts.Name = cmp.Or(opts.Name, "history")
	}
	name := strings.TrimSuffix(filepath.Base(path), ".gz")
	opts.Name = cmp.Or(opts.Name, strings.Trim(strings.TrimSuffix(name, filepath.Ext(name)), "."), "history")
	return &builder{path: path, opts: opts, book: table.Book{File: path}, estimateCount: func(string) int64 { return 0 }, uses: map[uint64]bench.Kind{}, clock: bench.Clock{Unit: "s"}}
}

func (b *builder) note(format string, args ...any) {
	b.notes = append(b.notes, fmt.Sprintf(format, args...))
}

// build infers what the file left out, and returns the history.
func (b *builder) build() (*History, error) {
	if len(b.samples) == 0 {
		return nil, &Problem{File: b.path, Text: "the file has no operations"}
	}
	b.faults = append(b.faults, b.opts.Faults...)
	if err := b.validateObject(); err != nil {
		return nil, err
	}
	b.resolveReadKinds()
	b.resolveNullWords()
	b.compactIDs()
	b.inferInitialZero()
	b.serveNegatives()
	b.numberNodes()
	first, last := bench.Never, -bench.Never
	for i := range b.samples {
		first = min(first, b.samples[i].Due)
		last = max(last, b.samples[i].Due)
	}
	if err := b.setWindow(first, last); err != nil {
		return nil, err
	}
	if !b.hasDue {
		b.note("scheduled send times are not recorded: each operation is timed from when it was sent, so response time equals service time")
	}
	if !b.hasUser {
		b.note("users are not recorded: each session counts as one user")
	}
	for _, n := range []*idTable{&b.keys, &b.values} {
		if text := n.rounded(); text != "" && b.format == CSV {
			b.note("long numbers such as %s end in zeros, as if a spreadsheet had rounded them: if so, distinct values have been merged", text)
		}
	}
	if b.quotedValue != "" {
		b.note("%s is a string, so it differs from the same value without quotes", b.quotedValue)
	}
	if b.unitNote != "" {
		b.notes = append(b.notes, b.unitNote)
	}
	b.noteShortTimes()
	facts, err := b.facts()
	if err == nil {
		facts.Unfinished = b.unfinishedRequests()
		err = b.finish(&facts)
	}
	return &History{Facts: facts, Samples: b.samples, Txns: b.txns, Faults: b.faultsInWindow()}, err
}

// finish checks the times of the faults, and adds all notes to the facts.
func (b *builder) finish(f *results.Facts) error {
	b.noteEarlyFaults(f.Duration)
	err := b.checkFaultTimes(f.Warmup, f.Duration)
	f.Elsewhere.Notes = append(b.notes, b.opts.Notes...)
	slices.Sort(f.Elsewhere.Notes)
	return err
}

// numberNodes numbers the nodes in the order of their names. If no operation names a node, all went to one that is
// called "all". So did a probe that names none, because probes are analyzed by node.
func (b *builder) numberNodes() {
	b.noNodes = b.noNodes || len(b.nodes.list) == 0
	if len(b.nodes.list) == 0 {
		b.nodes.index([]byte("all"))
	}
	for i := range b.samples {
		if s := &b.samples[i]; s.Node == bench.NoNode && (b.noNodes || s.Class == bench.Probe) {
			s.Node, _ = b.nodes.index([]byte("all"))
		}
	}
	now := b.nodes.sort()
	for i := range b.samples {
		if s := &b.samples[i]; s.Node != bench.NoNode {
			s.Node = now[s.Node]
		}
	}
}

// checkFaultTimes adds a note for each fault outside the measured period. It rejects a fault so far
// outside that its times must come from another clock.
func (b *builder) checkFaultTimes(warmup, duration time.Duration) error {
	for _, f := range b.faults {
		away := f.Start - duration
		if f.End != bench.Never {
			away = max(away, -warmup-f.End)
		}
		switch {
		case away > maxPeriod:
			return &Problem{File: b.path, Text: fmt.Sprintf("the fault %s is %.0f days away from the operations: want the times of both from the same clock, in the same unit", f.Fault, away.Hours()/24)}
		case away >= 0:
			b.note("the fault %s is outside the measured period, so its effect is not measured", f.Fault)
		}
	}
	return nil
}

// resolveNullWords treats null-like words that were read but never written as an absent key.
func (b *builder) resolveNullWords() {
	var words []string
	nothing := map[uint64]bool{}
	for v, word := range b.nulls {
		if !b.wroteNull[v] {
			words, nothing[v] = append(words, word), true
		}
	}
	if len(words) == 0 {
		return
	}
	slices.Sort(words)
	b.absentTexts = append(b.absentTexts, words...)
	b.note("reads found %s, which was never written: it counts as an absent key", strings.Join(words, ", "))
	b.eachFound(func(v *uint64) {
		if nothing[*v] {
			*v = bench.IdleValue
		}
	})
}

// eachFound calls do with every value that an operation read, or that a compare-and-swap expected.
func (b *builder) eachFound(do func(*uint64)) {
	for i := range b.samples {
		do(&b.samples[i].Expect)
		do(&b.samples[i].Result)
	}
	b.eachMicro(func(m *bench.Micro, f *bench.Found) {
		do(&m.Expect)
		if f != nil {
			do(&f.Value)
		}
	})
}

// resolveReadKinds decides whether each read in a transaction is of a list or of a register. A nil result does
// not show that, but other operations on the key may.
func (b *builder) resolveReadKinds() {
	others := bench.Read
	if b.appended && !b.wrote || b.object == bench.Lists || b.object == bench.Queues || b.object == bench.Sets {
		others = bench.List
	}
	for _, r := range b.txns {
		for i := range r.Txn.Micros {
			if m := &r.Txn.Micros[i]; m.Kind == unresolved {
				m.Kind = cmp.Or(b.uses[m.Key], others)
			}
		}
	}
}

// compactIDs renumbers assigned IDs to start at 1, if no number in the file could collide with them.
func (b *builder) compactIDs() {
	keys, values, sessions := b.keys.compactOffset(), b.values.compactOffset(), b.sessions.compactOffset()
	if keys == 0 && values == 0 && sessions == 0 {
		return
	}
	less := func(v *uint64, by uint64) {
		if *v >= firstAssignedID {
			*v -= by
		}
	}
	for i := range b.samples {
		s := &b.samples[i]
		less(&s.Key, keys)
		less(&s.Session, sessions)
		for _, v := range []*uint64{&s.Arg, &s.Expect, &s.Result} {
			less(v, values)
		}
	}
	b.eachMicro(func(m *bench.Micro, f *bench.Found) {
		less(&m.Key, keys)
		less(&m.Arg, values)
		less(&m.Expect, values)
		if f == nil {
			return
		}
		less(&f.Value, values)
		for i := range f.List {
			less(&f.List[i], values)
		}
	})
}

// eachMicro calls do with every micro-operation and its result, which may be nil.
func (b *builder) eachMicro(do func(*bench.Micro, *bench.Found)) {
	for _, r := range b.txns {
		for i := range r.Txn.Micros {
			var f *bench.Found
			if r.Reply != nil {
				f = &r.Reply.Found[i]
			}
			do(&r.Txn.Micros[i], f)
		}
	}
}

// maxPeriod limits the measured period. A longer one usually means that times are in the wrong unit.
const maxPeriod = 7 * 24 * time.Hour

// millis formats a time in milliseconds, with nanosecond precision.
func millis(d time.Duration) string {
	return strconv.FormatFloat(float64(d)/float64(time.Millisecond), 'f', -1, 64)
}
