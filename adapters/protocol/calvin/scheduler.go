package calvin

import (
	"hash/crc32"
	"iter"
	"slices"

	"nines/adapters/kv"
	"nines/adapters/replica"
)

// A scheduler merges the batches of all sequencers, and executes its shard's part of them.
type scheduler struct {
	checkpoint // its values also have the writes of the finished tasks in the window
	shard      int
	overtakes  bool
	meter      replica.Meter

	inputs   []input // by sequencer
	window   []*task // the scheduled transactions after the epoch executed, in order
	finished int     // how many at its start have finished
	locks    lockTable
	waiting  map[position]*task // those that lack only verdicts
	aborts   map[verdictID]bool // the verdicts received, which can precede their transactions

	results []backlog[result] // of the executed epochs, by sequencer
	unsent  []feed            // new verdicts and results, by receiving shard
}

// An input holds the transactions of one sequencer that are not scheduled yet.
type input struct {
	through uint64
	txns    []*transaction
}

type verdictID struct {
	position
	shard int
}

// A task is the execution of one part of a transaction.
type task struct {
	*transaction
	local        *part
	claims       []claim
	missingLocks int

	hasRead bool
	effect  kv.Effect
	err     error

	finished bool
	replaced [][]byte // the former value for each write of the effect, once it is applied
}

func newScheduler(from checkpoint, shard int, overtakes bool, meter replica.Meter) *scheduler {
	shards := len(from.verdicts)
	return &scheduler{
		checkpoint: from,
		shard:      shard,
		overtakes:  overtakes,
		meter:      meter,
		inputs:     slices.Repeat([]input{{through: from.executed}}, shards),
		locks:      lockTable{byKey: make(map[uint64]lock)},
		waiting:    make(map[position]*task),
		aborts:     make(map[verdictID]bool),
		results:    make([]backlog[result], shards),
		unsent:     make([]feed, shards),
	}
}

// onBatches takes batches if they continue the input from their sequencer, and reports whether they did.
func (s *scheduler) onBatches(sequencer int, b batches) bool {
	in := &s.inputs[sequencer]
	if b.After > in.through || b.Through <= in.through {
		return false
	}
	in.txns = append(in.txns, backlog[*transaction](b.Txns).after(in.through)...)
	in.through = b.Through
	return true
}

func (s *scheduler) onVerdict(shard int, v verdict) {
	if v.Epoch <= s.executed {
		return
	}
	s.aborts[verdictID{v.position, shard}] = v.Aborts
	if t := s.waiting[v.position]; t != nil && s.tryFinish(t) {
		delete(s.waiting, v.position)
	}
}

// run executes all that can be executed.
func (s *scheduler) run() {
	complete := s.inputs[0].through
	for _, in := range s.inputs {
		complete = min(complete, in.through)
	}
	s.runReady()
	for t := s.takeNext(complete); t != nil; t = s.takeNext(complete) {
		s.schedule(t)
		s.runReady()
	}
	for s.finished < len(s.window) && s.window[s.finished].finished {
		s.finished++
	}
	s.executed = complete
	if s.finished < len(s.window) {
		s.executed = s.window[s.finished].Epoch - 1
	}
	for len(s.window) > 0 && s.window[0].Epoch <= s.executed {
		s.retire(s.window[0])
		s.window[0] = nil
		s.window = s.window[1:]
		s.finished--
	}
}

// takeNext removes the next transaction of the global order from the inputs, or returns nil if it follows the epoch.
func (s *scheduler) takeNext(epoch uint64) *transaction {
	var first *input
	for i := range s.inputs {
		if in := &s.inputs[i]; len(in.txns) > 0 && (first == nil || in.txns[0].Epoch < first.txns[0].Epoch) {
			first = in
		}
	}
	if first == nil || first.txns[0].Epoch > epoch {
		return nil
	}
	t := first.txns[0]
	first.txns = first.txns[1:]
	return t
}

func (s *scheduler) schedule(next *transaction) {
	t := &task{transaction: next, local: &next.parts[indexOf(next.parts, s.shard)]}
	t.claims = t.local.claims()
	if s.overtakes && !slices.ContainsFunc(t.parts, func(p part) bool { return t.local.awaits(&p) }) {
		t.claims = nil
	}
	s.window = append(s.window, t)
	s.meter.Commands(1)
	s.meter.Dependencies(len(t.claims))
	s.locks.request(t)
}

// runReady performs and serves the reads of the tasks that have their locks. Finishing one can make others ready.
func (s *scheduler) runReady() {
	for i := 0; i < len(s.locks.ready); i++ {
		t := s.locks.ready[i]
		t.effect, t.err = kv.Execute(s.read, t.local.micros, t.size)
		t.hasRead = true
		for shard := range t.dependents() {
			s.unsent[shard].Verdicts = append(s.unsent[shard].Verdicts, t.verdict())
		}
		s.unsent[t.Sequencer].Results = append(s.unsent[t.Sequencer].Results, t.result())
		if !s.tryFinish(t) {
			s.waiting[t.position] = t
		}
	}
	clear(s.locks.ready)
	s.locks.ready = s.locks.ready[:0]
}

func (s *scheduler) read(key uint64) []byte { return s.values[key] }

// tryFinish applies the writes of a task and releases its locks, unless its outcome is still open.
func (s *scheduler) tryFinish(t *task) bool {
	aborted := t.err != nil
	hasAll := true
	for i := range t.parts {
		if other := &t.parts[i]; t.local.awaits(other) {
			aborts, known := s.aborts[verdictID{t.position, other.shard}]
			aborted = aborted || aborts
			hasAll = hasAll && known
		}
	}
	switch {
	case aborted:
		t.effect.Writes = nil
	case !hasAll:
		return false
	}
	for _, w := range t.effect.Writes {
		t.replaced = append(t.replaced, s.values[w.Key])
		s.values[w.Key] = w.Value
	}
	t.finished = true
	s.locks.release(t)
	return true
}

// retire takes a task out of the window. Tasks finish in any order but retire in the global one, so the digest is the
// same in all replicas.
func (s *scheduler) retire(t *task) {
	s.count++
	s.fold(t.Epoch, t.ticket.Serial)
	for _, w := range t.effect.Writes {
		s.fold(w.Key, uint64(crc32.ChecksumIEEE(w.Value)))
	}
	for _, p := range t.parts {
		delete(s.aborts, verdictID{t.position, p.shard})
	}
	for shard := range t.dependents() {
		s.verdicts[shard] = append(s.verdicts[shard], t.verdict())
	}
	s.results[t.Sequencer] = append(s.results[t.Sequencer], t.result())
}

// fold mixes numbers into the digest, as FNV-1a does with bytes.
func (s *scheduler) fold(numbers ...uint64) {
	const prime = 0x100000001b3
	for _, v := range numbers {
		s.digest = (s.digest ^ v) * prime
	}
}

// sentSince returns the verdicts and results for a shard that a subscriber may have missed.
func (s *scheduler) sentSince(shard int, since *subscribe) feed {
	f := feed{
		Verdicts: slices.Clone(s.verdicts[shard].after(since.Verdicts)),
		Results:  slices.Clone(s.results[shard].after(since.Results)),
	}
	for _, t := range s.window {
		if !t.hasRead {
			continue
		}
		for dependent := range t.dependents() {
			if dependent == shard && t.Epoch > since.Verdicts {
				f.Verdicts = append(f.Verdicts, t.verdict())
			}
		}
		if t.Sequencer == shard && t.Epoch > since.Results {
			f.Results = append(f.Results, t.result())
		}
	}
	return f
}

// dependents yields the shards that wait for the task's verdict.
func (t *task) dependents() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range t.parts {
			if p := &t.parts[i]; p.awaits(t.local) && !yield(p.shard) {
				return
			}
		}
	}
}

func (t *task) verdict() verdict { return verdict{t.position, t.err != nil} }
func (t *task) result() result   { return result{t.Epoch, t.ticket, t.effect.Found, t.err} }
