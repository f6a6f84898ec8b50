package txn

import (
	"context"
	"path"
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// A do is one transaction of a handwritten history: its times, session and micro-operations.
type do struct {
	sent, done int
	session    uint64
	outcome    bench.Outcome // OK if 0
	micros     []micro
}

type micro struct {
	kind  bench.Kind
	key   uint64
	arg   uint64
	found uint64
	list  []uint64
}

func app(key, element uint64) micro         { return micro{kind: bench.Append, key: key, arg: element} }
func list(key uint64, list ...uint64) micro { return micro{kind: bench.List, key: key, list: list} }
func read(key, found uint64) micro          { return micro{kind: bench.Read, key: key, found: found} }
func write(key, value uint64) micro         { return micro{kind: bench.Write, key: key, arg: value} }
func add(key uint64, by int64, f int64) micro {
	return micro{kind: bench.Add, key: key, arg: uint64(by), found: uint64(f)}
}

func historyOf(dos ...do) testHistory {
	var st testHistory
	for i, d := range dos {
		s := bench.Sample{Sent: time.Duration(d.sent) * time.Millisecond, Done: time.Duration(d.done) * time.Millisecond, Session: d.session,
			Node: uint16(d.session), Arg: uint64(100 + i), Kind: bench.Transact, Outcome: d.outcome, Class: bench.Main}
		if s.Outcome == 0 {
			s.Outcome = bench.OK
		}
		rec := bench.TxnRecord{ID: s.Arg, Txn: &bench.Txn{}}
		var found []bench.Found
		for _, m := range d.micros {
			rec.Txn.Micros = append(rec.Txn.Micros, bench.Micro{Kind: m.kind, Key: m.key, Arg: m.arg})
			found = append(found, bench.Found{Value: m.found, List: m.list})
		}
		if s.Outcome == bench.OK {
			rec.Reply = &bench.TxnReply{Found: found}
		}
		st.samples, st.records = append(st.samples, s), append(st.records, rec)
	}
	return st
}

func at(sent, done int, session uint64, micros ...micro) do {
	return do{sent: sent, done: done, session: session, micros: micros}
}

// TestAnomalies has a history and an explanation for each anomaly. Transactions overlap unless the
// anomaly is about their order.
func TestAnomalies(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name   string
		st     testHistory
		values string
	}{
		{Garbage, historyOf(at(0, 9, 1, list(1, 7))), "T1 7 1"},
		{Duplicate, historyOf(at(0, 9, 1, app(1, 7)), at(0, 9, 2, list(1, 7, 7))), "7 1 T2"},
		{AbortedRead, historyOf(do{0, 9, 1, bench.Rejected, []micro{app(1, 7)}}, at(0, 9, 2, list(1, 7))),
			"T1 7 1 T2"},
		{AbortedRead, historyOf(do{0, 9, 1, bench.Rejected, []micro{write(1, 7)}}, at(0, 9, 2, read(1, 7))), "7 1"},
		{Intermediate, historyOf(at(0, 9, 1, app(1, 7), app(1, 8)), at(0, 9, 2, list(1, 7)), at(0, 9, 3, list(1, 7, 8))), "7 1"},
		{Internal, historyOf(at(0, 9, 1, app(1, 7), list(1))), "1"},
		{Internal, historyOf(at(0, 9, 1, write(1, 7), read(1, 0))), "0 1"},
		{Incompatible, historyOf(at(0, 9, 1, app(1, 7)), at(0, 9, 2, app(1, 8)), at(0, 9, 3, list(1, 7, 8)), at(0, 9, 4, list(1, 8))), "8"},
		{LostUpdate, historyOf(at(0, 9, 1, list(1), app(1, 7)), at(0, 9, 2, list(1), app(1, 8)), at(0, 9, 3, list(1, 7, 8))), ""},
		{LostUpdate, historyOf(at(0, 9, 1, read(1, 0), write(1, 7)), at(0, 9, 2, read(1, 0), write(1, 8))), "0"},
		{DirtyWrite, historyOf(at(0, 9, 1, app(1, 7), app(2, 7)), at(0, 9, 2, app(1, 8), app(2, 8)), at(0, 9, 3, list(1, 7, 8), list(2, 8, 7))),
			"T2 8 1 7 T1 2"},
		{Circular, historyOf(at(0, 9, 1, app(1, 7), list(2, 8)), at(0, 9, 2, app(2, 8), list(1, 7))), "7 1 T1"},
		{ReadSkew, historyOf(at(0, 9, 1, app(1, 7), app(2, 7)), at(0, 9, 2, list(1, 7), list(2)), at(0, 9, 3, list(2, 7))),
			"T2 2 7 T1 1"},
		{WriteSkew, historyOf(at(0, 9, 1, list(1), app(2, 7)), at(0, 9, 2, list(2), app(1, 8)), at(0, 9, 3, list(1, 8), list(2, 7))), ""},
		{WriteSkew, historyOf(at(0, 9, 1, read(1, 0), write(2, 7)), at(0, 9, 2, read(2, 0), write(1, 8))), "0 1 8 T2"},
		{Incompatible, historyOf(at(0, 9, 1, app(1, 7), app(1, 8), app(1, 9)), at(0, 9, 2, list(1, 8, 7, 9))), "8 7 9 T2"},
		{Incompatible, historyOf(at(0, 9, 1, app(1, 7), app(1, 8)), at(0, 9, 2, list(1, 8))), "8 7"},
		// A long fork: each reader saw one of two writes and not the other.
		{WriteSkew, historyOf(at(0, 9, 1, write(1, 7)), at(0, 9, 2, write(2, 8)), at(0, 9, 3, read(1, 7), read(2, 0)), at(0, 9, 4, read(1, 0), read(2, 8))), ""},
		// Each of two writers won one of two registers.
		{NoOrder, historyOf(at(0, 9, 1, write(1, 7), write(2, 7)), at(0, 9, 2, write(1, 8), write(2, 8)), at(0, 9, 3, read(1, 7), read(2, 8))), "T3"},
		{NoOrder + ofRealTime, historyOf(at(0, 1, 1, write(1, 7), write(2, 7)), at(0, 1, 2, write(1, 8), write(2, 8)), at(2, 3, 3, read(1, 7)), at(2, 3, 4, read(2, 8))), "T1"},
		// The on-call write skew: each doctor leaves after seeing that the other is on call.
		{NoOrder, historyOf(at(0, 1, 1, write(1, 1), write(2, 1)), at(2, 9, 1, read(1, 1), read(2, 1), write(1, 0)), at(2, 9, 2, read(1, 1), read(2, 1), write(2, 0))),
			"T1"},
		{DirtyWrite + ofProcess, historyOf(at(0, 9, 1, app(1, 8)), at(9, 9, 1, app(1, 7)), at(0, 20, 3, list(1, 7, 8))), ""},
		{Circular + ofRealTime, historyOf(at(0, 2, 1, list(1, 7)), at(3, 9, 2, app(1, 7))), "T1 7 1 T2 0.002 0.003"},
		{ReadSkew + ofProcess, historyOf(at(0, 1, 1, app(1, 7)), at(1, 2, 1, list(1)), at(0, 9, 3, list(1, 7))), "1 7"},
		{ReadSkew + ofRealTime, historyOf(at(0, 1, 1, app(1, 7)), at(2, 3, 2, list(1))), "T1 0.001 T2 0.002"},
		{WriteSkew + ofRealTime, historyOf(at(5, 9, 1, list(1), app(2, 7)), at(0, 4, 3, app(3, 1)), at(0, 20, 2, list(3), app(1, 7)), at(0, 20, 4, list(3, 1), list(1, 7))), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := Check(context.Background(), c.st.samples, c.st.records, Options{})
			if got.Verdict != Illegal || got.Anomalies[0].Name != c.name {
				t.Fatalf("%s: %s\n%+v", got.Verdict, got.Why, got.Anomalies)
			}
			golden.Check(t, messages, path.Base(t.Name()), got.Why, c.values)
			weak := Check(context.Background(), c.st.samples, c.st.records, Options{Level: Serializable})
			if timed := baseName(c.name) != c.name; timed != (weak.Verdict == OK) {
				t.Errorf("as serializable: %s %s", weak.Verdict, weak.Why)
			}
			for _, e := range got.Anomalies[0].Picture.Edges {
				if e.From == e.To || e.Label == "" {
					t.Errorf("edge %+v", e)
				}
			}
		})
	}
}

// TestLegal checks histories that look anomalous but are legal.
func TestLegal(t *testing.T) {
	unknown := func(sent int, micros ...micro) do { return do{sent, sent + 1, 9, bench.Unknown, micros} }
	for name, st := range map[string]testHistory{
		"nothing":                          {},
		"an unanswered append, seen late":  historyOf(unknown(0, app(1, 7)), at(2, 3, 2, list(1)), at(4, 5, 2, list(1, 7))),
		"an unanswered append, never seen": historyOf(unknown(0, app(1, 7)), at(2, 3, 2, list(1)), at(4, 5, 2, list(1))),
		"seen on one key, not yet read":    historyOf(unknown(0, app(1, 7), app(2, 7)), at(2, 3, 2, list(2)), at(4, 5, 2, list(1, 7))),
		"an unanswered write that is seen": historyOf(unknown(0, write(1, 7)), at(2, 3, 2, read(1, 7))),
		"its own appends":                  historyOf(at(0, 1, 1, app(1, 7), list(1, 7), app(1, 8), list(1, 7, 8)), at(2, 3, 1, list(1, 7, 8))),
		"an append after the last read":    historyOf(at(0, 1, 1, list(1), app(1, 7)), at(2, 3, 1, app(1, 8))),
		"done and sent at one instant":     historyOf(at(0, 1, 1, app(1, 7)), at(1, 2, 2, list(1)), at(3, 4, 2, list(1, 7))),
		"a value again":                    historyOf(at(0, 1, 1, write(1, 7)), at(2, 3, 1, write(1, 8)), at(4, 5, 1, write(1, 7)), at(6, 7, 2, read(1, 7))),
		"nothing, written":                 historyOf(at(0, 1, 1, write(1, 7)), at(2, 3, 1, write(1, 0)), at(4, 5, 1, read(1, 0))),
		"a rejected transaction":           historyOf(do{0, 1, 1, bench.Rejected, []micro{app(1, 7)}}, at(2, 3, 2, list(1))),
		"numbers are not for this check":   historyOf(at(0, 1, 1, add(1, 5, 0)), at(2, 3, 2, read(1, 99))),
	} {
		t.Run(name, func(t *testing.T) {
			if r := Check(context.Background(), st.samples, st.records, Options{}); r.Verdict != OK {
				t.Errorf("%s: %s", r.Verdict, r.Why)
			}
		})
	}
}

// TestUndecided has records that allow no verdict.
func TestUndecided(t *testing.T) {
	messages := golden.Open(t)
	missing := historyOf(at(0, 1, 1, app(1, 7)))
	missing.records = nil
	short := historyOf(at(0, 1, 1, app(1, 7), app(1, 8)))
	short.records[0].Reply.Found = short.records[0].Reply.Found[:1]
	for name, st := range map[string]testHistory{
		"no record":              missing,
		"a missing result":       short,
		"one element many times": historyOf(slices.Repeat([]do{at(0, 1, 1, app(1, 7))}, maxGroupSize+1)...),
		"a list and a register":  historyOf(at(0, 1, 1, app(1, 7)), at(0, 1, 2, write(1, 8))),
		"zero many times":        historyOf(slices.Repeat([]do{at(0, 1, 1, write(1, 0))}, maxGroupSize+1)...),
	} {
		r := Check(context.Background(), st.samples, st.records, Options{})
		if r.Verdict != Unknown {
			t.Errorf("%s: %s: %s, want unknown", name, r.Verdict, r.Why)
		}
		messages.Check(t, name, r.Why)
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	if r := Check(ended, nil, nil, Options{}); r.Verdict != Unknown {
		t.Errorf("after the end: %+v", r)
	}
}
