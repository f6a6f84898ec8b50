package history

import (
	"bufio"
	"cmp"
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/results/history/internal/edn"
)

// A Jepsen history lists each operation twice: when it is invoked and when it completes. The two are
// matched by process, a number or a name, which has at most one operation in flight. The operations of
// the process :nemesis are faults. JSON with the same fields is accepted too.

// jepsen parses the maps of a Jepsen history.
type jepsen struct {
	*builder
	open        map[string]invoked // by process
	count       int
	nemesis     nemesis
	sets        bool // the history is of sets
	drains      []drained
	noProcess   bool            // no operation has a :process, so they are sequential
	others      map[string]bool // unknown fields
	unsupported map[string]bool // the unsupported :f values that were reported
	unexplained unexplained
	versions    bool                     // some values have versions
	lastLine    int                      // where the previous operation ended
	latest      time.Duration            // the highest :time so far
	unordered   bool                     // the lines are not in the order of their times
	lastInvoked map[string]time.Duration // by process: the time of its latest invocation
	wentBack    bool                     // the times of some process have started over
}

// invoked is an operation that has not completed yet.
type invoked struct {
	sample    int
	called    string // its :f as written
	f         string // its normalized :f
	line      int
	keyed     bool // the invocation names a key
	versioned bool // its value has a version
}

func (b *builder) readEDN(in *bufio.Reader, size int64) error {
	if err := b.checkSize(size, "invoke"); err != nil {
		return err
	}
	j := &jepsen{
		builder: b, open: map[string]invoked{}, others: map[string]bool{}, unsupported: map[string]bool{},
		unexplained: unexplained{errors: map[meaning]int{}}, latest: math.MinInt64 / 2, lastInvoked: map[string]time.Duration{},
	}
	lines := &intactLines{in: in, skip: func(line int) bool { return b.skip(&Problem{Line: line, Text: "the line is not a whole operation"}) }}
	err := edn.NewReader(lines).Each(func(v *edn.Value) error {
		if err := j.op(v); err != nil {
			j.addProblem(v, err)
		}
		j.count, j.lastLine = j.count+1, lastLineOf(v)
		if len(j.samples) > maxOperations {
			return b.tooMany("")
		}
		if b.book.Enough(j.count) {
			return b.finishReading()
		}
		return nil
	})
	if syntax, ok := errors.AsType[*edn.SyntaxError](err); ok {
		if line, ok := j.cutOff(syntax); ok {
			b.skipCutLine(line, !j.unordered)
		} else {
			b.book.Add(syntax.Line, syntax.Col, "", "%s", syntax.Text)
		}
	} else if err != nil {
		return err
	}
	if b.faults, err = j.nemesis.intervals(b); err != nil {
		return cmp.Or(b.finishReading(), err)
	}
	j.settleUnexplained()
	j.splitDrains()
	j.convertToSets()
	j.noteAssumptions()
	b.hasDue = b.hasDue && len(b.samples) > 0
	return b.finishReading()
}

// op parses one map of the history.
func (j *jepsen) op(v *edn.Value) error {
	if v.Kind != edn.Map {
		return valueErrorf(v, "%s is not an operation: want a map such as {:type :invoke, :process 0, :f :read, :value nil, :time 0}", describeValue(v))
	}
	kind, ok := v.Get("type")
	process, named := v.Get("process")
	_, column := v.Get("kind")
	switch {
	case !ok && column:
		return valueErrorf(v, "these fields are the columns of a CSV history: save it as CSV, or use Jepsen's field names: type, process, f, value, time")
	case !named && ok && (j.count == 0 || j.noProcess):
		process, j.noProcess = &edn.Value{Kind: edn.Number, Text: "0"}, true
	case !named || j.noProcess:
		return valueErrorf(v, "the operation has no :process, or others have none: want a :process in every operation")
	}
	if !ok || kind.Kind != edn.Keyword && kind.Kind != edn.String {
		return valueErrorf(v, "the operation has no :type: want :invoke, :ok, :fail or :info")
	}
	at, err := j.time(v)
	if err != nil {
		return err
	}
	f := ""
	if word, ok := v.Get("f"); ok {
		f = word.Text
	}
	switch process.Kind {
	case edn.Number, edn.String, edn.Keyword, edn.Symbol:
	default:
		return valueErrorf(process, "%s is not a valid :process: want a number or a name", describeValue(process))
	}
	if process.Kind != edn.Number && process.Text == "nemesis" {
		j.nemesis.add(f, v, at)
		return nil
	}
	j.noteUnknownFields(v)
	who := string(normalizeNumber([]byte(process.Text)))
	if j.skipZeroTime(v, who, at) {
		return nil
	}
	j.unordered, j.latest = j.unordered || at < j.latest, max(j.latest, at)
	if strings.EqualFold(kind.Text, "invoke") {
		return j.invoke(v, who, f, at)
	}
	outcome, why := outcomeWords.find([]byte(kind.Text))
	if why != "" || outcome == bench.Dropped {
		return valueErrorf(kind, "unknown :type :%s: want :invoke, :ok, :fail or :info", kind.Text)
	}
	return j.complete(v, who, f, outcome, at)
}

// time returns an operation's :time. Either all operations have one, or none has and positions are used.
func (j *jepsen) time(v *edn.Value) (time.Duration, error) {
	at, ok := v.Get("time")
	if j.count == 0 {
		if j.untimed = !ok; !ok {
			j.clock.Unit = bench.Places
		}
	}
	switch {
	case ok == j.untimed:
		return 0, valueErrorf(v, "only some operations have a :time: want it in all of them or in none")
	case j.untimed:
		return time.Duration(j.count) * bench.PlaceStep, nil
	}
	ns, err := strconv.ParseInt(string(normalizeNumber([]byte(at.Text))), 10, 64)
	if err != nil || at.Kind != edn.Number && at.Kind != edn.String || ns > math.MaxInt64/2 || ns < math.MinInt64/2 {
		return 0, valueErrorf(at, "%s is not a valid :time: want an integer number of nanoseconds", describeValue(at))
	}
	return time.Duration(ns), nil
}

// txnAliases are the other :f values that a transaction may have, as when it only reads or only writes.
var txnAliases = map[string]bool{"": true, "read": true, "write": true}

func (j *jepsen) invoke(v *edn.Value, process, f string, at time.Duration) error {
	if j.missedEvents() { // one of them may have completed the previous operation
		delete(j.open, process)
	}
	if before, ok := j.open[process]; ok && j.noProcess {
		return valueErrorf(v, "no operation has a :process, and the operation in line %d has not completed yet: want a :process in every operation", before.line)
	} else if ok {
		return valueErrorf(v, "process %s invokes an operation before its operation in line %d has completed: want its :ok, :fail or :info first, or another process", process, before.line)
	}
	s := bench.Sample{Due: at, Sent: at, Done: bench.Never, Outcome: bench.Unknown, Class: bench.Main, Session: j.sessions.id([]byte(process))}
	s.User = j.users.id([]byte(process))
	s.Node = bench.NoNode
	j.setNode(&s, v)
	if f == drain {
		s.Class = bench.Final
		if _, ours := v.Get("object"); !ours {
			j.drains = append(j.drains, drained{len(j.samples), edn.Value{Line: v.Line, Col: v.Col}})
		}
	}
	if err := j.exportFields(v, &s); err != nil {
		return err
	}
	called := f
	if f == broadcast {
		f = add
		j.sets = true
	}
	if value, ok := v.Get("value"); ok && txnAliases[f] && isTransaction(value) {
		f = "txn"
	}
	_, beside := v.Get("key")
	switch {
	case f == "":
		return valueErrorf(v, "the operation has no :f: want one such as :read or :write; only transactions, as in [[:append 1 2] [:r 1 nil]], may omit it")
	case f == "txn" && beside:
		return valueErrorf(v, "a transaction cannot have a :key: want the key in each micro-operation, as in [:append key value]")
	}
	value, err := keyedValue(v)
	if err != nil {
		return err
	}
	versioned := hasVersion(f, value)
	if versioned {
		value, j.versions = withoutVersion(value), true
	}
	if err := j.parseRequest(&s, f, value); err != nil {
		return err
	}
	j.markFinal(&s, v)
	err = j.checkOneRun(v, process, &s)
	j.lastInvoked[process] = at
	j.open[process] = invoked{len(j.samples), called, f, v.Line, value.Sequence() && (f != "cas" || value.Items[1].Sequence()), versioned}
	j.samples = append(j.samples, s)
	return err
}

func (j *jepsen) complete(v *edn.Value, process, f string, outcome bench.Outcome, at time.Duration) error {
	was, ok := j.open[process]
	if !ok && j.missedEvents() { // one of them may have invoked it
		return nil
	} else if !ok {
		return valueErrorf(v, "process %s completes an operation that it did not invoke: want its :invoke first", process)
	}
	delete(j.open, process)
	s := &j.samples[was.sample]
	if f != was.called && f != "" {
		return valueErrorf(v, "process %s completes :%s, but invoked :%s in line %d", process, f, was.called, was.line)
	}
	if at < s.Sent {
		return valueErrorf(v, "the operation completes at %d ns, before it was invoked at %d ns", at, s.Sent)
	}
	value, err := keyedValue(v)
	if err != nil {
		return err
	}
	if s.Node == bench.NoNode {
		j.setNode(s, v)
	}
	j.markFinal(s, v)
	found, told := v.Get("found")
	if !told {
		found = nil
	}
	if told && outcome == bench.Rejected && (was.f == "cas" || was.f == dequeue) {
		outcome = bench.OK // a :fail of a cas or dequeue that has a result is a normal response
	}
	s.Outcome, s.Done = outcome, at
	if outcome == bench.Rejected {
		j.failed(v, was)
	}
	if outcome != bench.OK {
		return nil
	}
	j.settleUnexplained()
	if was.versioned {
		value = withoutVersion(value)
	}
	if was.f != "txn" && s.Kind != bench.CAS {
		if value, err = j.unkeyed(s, was, value); err != nil {
			return err
		}
	}
	return j.parseResult(s, was.f, value, found)
}

// parseRequest parses an invocation's value, which is for a single object or, as a jepsen.independent
// tuple, for one of many keys.
func (j *jepsen) parseRequest(s *bench.Sample, f string, v *edn.Value) error {
	if step := stepOf(f); step != nil {
		return j.parseStep(s, step, v)
	}
	switch f {
	case transfer:
		return j.parseTransfer(s, v)
	case acquire, release:
		return j.parseMutex(s, f, v)
	}
	var kinds = map[string]bench.Kind{"read": bench.Read, "r": bench.Read, "write": bench.Write, "w": bench.Write, "cas": bench.CAS, "txn": bench.Transact}
	s.Kind = kinds[f]
	switch s.Kind {
	case bench.Transact:
		t, err := j.parseTxn(v)
		if err != nil {
			return err
		}
		j.addTxn(s, t)
		return nil
	case bench.CAS:
		if v.Sequence() && len(v.Items) == 2 && v.Items[1].Sequence() {
			s.Key = j.keys.id(scalar(&v.Items[0]))
			v = &v.Items[1]
		}
		if !v.Sequence() || len(v.Items) != 2 {
			return valueErrorf(v, "%s is not a valid :cas value: want [old new] or [key [old new]]", describeValue(v))
		}
		s.Expect, s.Arg = j.value(j.typed(&v.Items[0])), j.writtenValue(j.typed(&v.Items[1]))
		return nil
	case bench.Read, bench.Write:
		if v.Sequence() {
			if len(v.Items) != 2 {
				return valueErrorf(v, "%s of %d items is not a valid :%s value: want a value or [key value]", v.Kind, len(v.Items), f)
			}
			s.Key = j.keys.id(scalar(&v.Items[0]))
			v = &v.Items[1]
		}
		if s.Kind == bench.Write && (v.Kind == edn.Map || v.Kind == edn.Set) {
			return valueErrorf(v, "%s is not a valid register value: want a number, a name or a string", v.Kind)
		}
		if s.Kind == bench.Write {
			s.Arg = j.writtenValue(j.typed(v))
		}
		return nil
	}
	return unsupportedOperation(f)
}

// parseResult parses the value of an ok completion. found is its :found field, or nil.
func (j *jepsen) parseResult(s *bench.Sample, f string, v, found *edn.Value) (err error) {
	switch s.Kind {
	case bench.Transact:
		r := &j.txns[s.TxnID()-1]
		if f == transfer {
			return nil
		}
		if stepOf(f) != nil {
			r.Reply, err = j.parseStepResult(&r.Txn.Micros[0], v, found)
		} else {
			r.Reply, err = j.parseReply(r.Txn, v)
		}
		return err
	case bench.CAS:
		if s.Result = s.Expect; found != nil {
			s.Result = j.value(j.typed(found))
		}
	case bench.Read:
		if v.Kind == edn.Map {
			return j.parseBalances(s, v)
		}
		if j.isSet(v) {
			return j.parseSet(s, v)
		}
		if v.Sequence() {
			return valueErrorf(v, "%s of %d items is not a valid :read result: want a value or [key value]", v.Kind, len(v.Items))
		}
		s.Result = j.value(j.typed(v))
	}
	return nil
}
