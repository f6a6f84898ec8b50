package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"nines/analysis/txn"
	"nines/bench"
)

// Scans checks that some order of the inserts, reads and range scans explains every result and respects
// real time. Each key must be written once, by a plain write, or the verdict is [txn.Unknown]. Probe
// keys are ignored, also in the results of scans.
//
// A key is absent until its insert. A read that found it therefore comes after the insert, and one that
// covered the key without finding it comes before. A legal order exists if and only if these constraints
// and real time have no cycle. If an insert and a read do not overlap, either real time implies their
// constraint or the read is wrong by itself. The overlapping ones go to [txn.Check], an insert as an
// append to its key's list and a scan as a read of several lists, which yields exactly these constraints
// and reports any cycle. An unanswered insert ends when the first read that found it does.
func Scans(samples []bench.Sample, records []bench.TxnRecord, opts txn.Options) txn.Result {
	s := &scans{Options: opts, samples: samples, at: map[uint64]int32{}}
	if why := s.addInserts(); why != "" {
		return txn.Result{Verdict: txn.Unknown, Why: why}
	}
	if why := s.addReads(records); why != "" {
		return txn.Result{Verdict: txn.Unknown, Why: why}
	}
	if wrong := s.checkResults(); wrong != nil {
		return txn.Result{Verdict: txn.Illegal, Why: wrong.Why, Anomalies: []txn.Anomaly{*wrong}}
	}
	s.indexEarliestSent()
	if wrong := s.overlaps(); wrong != nil {
		return txn.Result{Verdict: txn.Illegal, Why: wrong.Why, Anomalies: []txn.Anomaly{*wrong}}
	}
	return s.cycles()
}

// scans is the history of a key range.
type scans struct {
	txn.Options
	samples      []bench.Sample
	inserts      []insert // sorted by key
	at           map[uint64]int32
	keys         map[uint64]int32 // index into inserts, by key
	earliestSent []time.Duration  // element i is the earliest send time among inserts[i:]
	reads        []rangeRead
	probes       map[uint64]bool // value IDs written by probes
}

type insert struct {
	key, id    uint64
	sent, done time.Duration
	sample     int32
}

// A rangeRead is a scan, or a read of one key.
type rangeRead struct {
	sample     int32
	from       uint64
	n          int
	ids        []uint64
	one        bool // the operation reads only the key in from, and is not a scan
	sent, done time.Duration
	concurrent []bench.Micro // list reads of the keys whose inserts overlapped it
	saw        []bench.Found
}

// addInserts records each write that may have had an effect as an insert.
func (s *scans) addInserts() (why string) {
	s.probes = map[uint64]bool{bench.UntrackedValue: true}
	for i := range s.samples {
		x := &s.samples[i]
		switch {
		case x.Kind != bench.Write || x.Outcome != bench.OK && x.Outcome != bench.Unknown:
			continue
		case x.Class == bench.Probe:
			s.probes[x.Arg] = true
			continue
		case x.Outcome == bench.OK && (x.Done < x.Sent || x.Done == bench.Never):
			return fmt.Sprintf("sample %d was answered at %d ns but sent at %d ns", i, x.Done, x.Sent)
		}
		in := insert{x.Key, x.Arg, x.Sent, x.Done, int32(i)}
		if x.Outcome == bench.Unknown {
			in.done = bench.Never
		}
		s.inserts = append(s.inserts, in)
	}
	slices.SortFunc(s.inserts, func(a, b insert) int { return cmp.Compare(a.key, b.key) })
	s.keys = make(map[uint64]int32, len(s.inserts))
	for i := range s.inserts {
		in := &s.inserts[i]
		if i > 0 && s.inserts[i-1].key == in.key {
			return fmt.Sprintf("key %d is written more than once, so its writes are not inserts", in.key)
		}
		if _, twice := s.at[in.id]; twice {
			return fmt.Sprintf("the value %d is written more than once, so scans cannot be checked", in.id)
		}
		s.at[in.id], s.keys[in.key] = int32(i), int32(i)
	}
	return ""
}

// addReads records each answered scan, and each answered read of an inserted key.
func (s *scans) addReads(records []bench.TxnRecord) (why string) {
	byID := make(map[uint64]*bench.TxnRecord, len(records))
	for i := range records {
		byID[records[i].ID] = &records[i]
	}
	for i := range s.samples {
		x := &s.samples[i]
		if x.Outcome != bench.OK {
			continue
		}
		l := rangeRead{sample: int32(i), from: x.Key, n: 1, one: true, sent: x.Sent, done: x.Done}
		_, inserted := s.keys[x.Key]
		switch r := byID[x.TxnID()]; {
		case x.Kind == bench.Read && inserted && x.Result != bench.IdleValue:
			l.ids = []uint64{x.Result}
		case x.Kind == bench.Read && inserted:
		case x.Kind != bench.Transact:
			continue
		case r == nil || r.Txn == nil || r.Reply == nil || len(r.Txn.Micros) != 1 || len(r.Reply.Found) != 1:
			return fmt.Sprintf("transaction %d has no record of a scan and its result", x.TxnID())
		default:
			l.one, l.n, l.ids = false, int(r.Txn.Micros[0].Arg), r.Reply.Found[0].List
		}
		s.reads = append(s.reads, l)
	}
	return ""
}

// checkResults checks each result by itself: its values must have been inserted, be in key order from
// the start key, and not exceed the limit. An insert ends no later than a read that found it.
func (s *scans) checkResults() *txn.Anomaly {
	for i := range s.reads {
		l := &s.reads[i]
		from := l.from
		if len(l.ids) > l.n {
			return s.anomaly("scan", l, nil, fmt.Sprintf("it returned %d keys, but its limit was %d", len(l.ids), l.n))
		}
		if at := slices.IndexFunc(l.ids, func(id uint64) bool { return s.probes[id] }); at >= 0 {
			l.ids, l.n = l.ids[:at], l.n+1 // the scan went past the last inserted key
		}
		for _, id := range l.ids {
			at, written := s.at[id]
			switch {
			case !written:
				return s.anomaly("garbage", l, nil, fmt.Sprintf("it found %s, which was never inserted", s.Names.Value(id)))
			case s.inserts[at].key < from || l.one && s.inserts[at].key != from:
				return s.anomaly("scan", l, &s.inserts[at], fmt.Sprintf("it found %s, the value of key %d, out of order or out of range", s.Names.Value(id), s.inserts[at].key))
			case l.done < s.inserts[at].sent:
				return s.anomaly("future", l, &s.inserts[at], fmt.Sprintf("it found %s, the value of key %d, before that key was inserted", s.Names.Value(id), s.inserts[at].key))
			}
			from = s.inserts[at].key + 1
			s.inserts[at].done = min(s.inserts[at].done, l.done)
		}
	}
	return nil
}

// anomaly describes a read that is wrong by itself, or together with one insert.
func (s *scans) anomaly(name string, l *rangeRead, in *insert, why string) *txn.Anomaly {
	x := &s.samples[l.sample]
	a := &txn.Anomaly{Name: name, Bad: []int{int(l.sample)}, Count: 1}
	a.Why = fmt.Sprintf("a read or scan starting at key %d (session %s, %s): %s", l.from, s.Names.Session(x.Session), s.Names.Span(l.sent, l.done), why)
	if in != nil {
		w := &s.samples[in.sample]
		a.Bad = append(a.Bad, int(in.sample))
		a.Why += fmt.Sprintf(" (inserted by session %s, sent at %s)", s.Names.Session(w.Session), s.Names.At(w.Sent))
	}
	return a
}

// indexEarliestSent fills in earliestSent, so that a scan that reached the end of the range can skip the
// inserts that were sent after it.
func (s *scans) indexEarliestSent() {
	s.earliestSent = make([]time.Duration, len(s.inserts)+1)
	s.earliestSent[len(s.inserts)] = bench.Never
	for i := len(s.inserts) - 1; i >= 0; i-- {
		s.earliestSent[i] = min(s.earliestSent[i+1], s.inserts[i].sent)
	}
}

// overlaps records, for each read, the keys in its range whose inserts were concurrent with it. It
// reports a finished insert that a read missed.
func (s *scans) overlaps() *txn.Anomaly {
	for i := range s.reads {
		l := &s.reads[i]
		last, whole := l.from, !l.one && len(l.ids) < l.n // whole: the scan reached the end of the key range
		if n := len(l.ids); n > 0 {
			last = s.inserts[s.at[l.ids[n-1]]].key
		}
		ids := l.ids
		at, _ := slices.BinarySearchFunc(s.inserts, l.from, func(in insert, key uint64) int { return cmp.Compare(in.key, key) })
		for ; at < len(s.inserts) && (whole || s.inserts[at].key <= last) && (len(ids) > 0 || s.earliestSent[at] <= l.done); at++ {
			in := &s.inserts[at]
			saw := len(ids) > 0 && ids[0] == in.id
			if saw {
				ids = ids[1:]
			}
			switch {
			case in.sent > l.done || saw && in.done < l.sent:
			case !saw && in.done < l.sent:
				return s.anomaly("missed insert", l, in, fmt.Sprintf("it did not find key %d, whose insert had already finished", in.key))
			default:
				f := bench.Found{}
				if saw {
					f.List = []uint64{in.id}
				}
				l.concurrent, l.saw = append(l.concurrent, bench.Micro{Kind: bench.List, Key: in.key}), append(l.saw, f)
			}
		}
	}
	return nil
}

// cycles passes the concurrent reads and inserts to the transaction checker.
func (s *scans) cycles() txn.Result {
	var samples []bench.Sample
	var records []bench.TxnRecord
	var from []int
	add := func(sample int32, done time.Duration, micros []bench.Micro, found []bench.Found) {
		x := s.samples[sample]
		x.Kind, x.Outcome, x.Done = bench.Transact, bench.OK, done
		x.SetTxnID(uint64(len(records) + 1))
		samples, from = append(samples, x), append(from, int(sample))
		records = append(records, bench.TxnRecord{ID: x.TxnID(), Txn: &bench.Txn{Micros: micros}, Reply: &bench.TxnReply{Found: found}})
	}
	doubtful := map[uint64]bool{}
	for i := range s.reads {
		l := &s.reads[i]
		if len(l.concurrent) == 0 {
			continue
		}
		add(l.sample, l.done, l.concurrent, l.saw)
		for _, m := range l.concurrent {
			doubtful[m.Key] = true
		}
	}
	for i := range s.inserts {
		in := &s.inserts[i]
		if doubtful[in.key] && in.done != bench.Never { // an unanswered insert that no read found may never have happened
			add(in.sample, in.done, []bench.Micro{{Kind: bench.Append, Key: in.key, Arg: in.id}}, make([]bench.Found, 1))
		}
	}
	opts := txn.Options{Level: txn.StrictSerializable, Nodes: s.Nodes, Names: s.Names}
	r := txn.Check(context.Background(), samples, records, opts)
	for i := range r.Anomalies {
		a := &r.Anomalies[i]
		for j := range a.Bad {
			a.Bad[j] = from[a.Bad[j]]
		}
		for j := range a.Picture.Nodes {
			a.Picture.Nodes[j].Index = from[a.Picture.Nodes[j].Index]
		}
	}
	if r.Verdict == txn.OK {
		r.Txns, r.Keys = len(s.reads)+len(s.inserts), len(s.inserts)
		r.Why = fmt.Sprintf("%d scans and reads, and %d inserts, have a legal order", len(s.reads), len(s.inserts))
	}
	return r
}
