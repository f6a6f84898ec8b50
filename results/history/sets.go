package history

import (
	"strconv"

	"nines/bench"
	"nines/results/history/internal/edn"
)

// Jepsen uses :add and :read for both counters and sets, and only a read's result shows which it is.
// Until then, an :add of an integer is treated as a counter operation.

// isSet reports whether a read's result is a set, which may be written as a list.
func (j *jepsen) isSet(v *edn.Value) bool {
	return v.Kind == edn.Set || v.Sequence() && (j.object == bench.Counters || len(v.Items) == 0)
}

// parseSet converts a read of a set into a transaction that reads all its elements.
func (j *jepsen) parseSet(s *bench.Sample, v *edn.Value) error {
	if err := j.setObject(bench.Counters); err != nil {
		return valueErrorf(v, "%v", err)
	}
	j.sets = true
	var list []uint64
	for i := range v.Items {
		list = append(list, j.element(j.typed(&v.Items[i]), false))
	}
	j.readAll(s, list)
	return nil
}

func (j *jepsen) readAll(s *bench.Sample, list []uint64) {
	j.addTxn(s, &bench.Txn{Micros: []bench.Micro{{Kind: bench.List, Key: s.Key}}})
	s.Result = 0
	j.txns[len(j.txns)-1].Reply = &bench.TxnReply{Found: []bench.Found{{List: list}}}
}

// element returns the ID of a set element, which is an identifier even if it looks like an integer.
func (j *jepsen) element(text []byte, written bool) uint64 {
	numeric := j.numeric
	j.numeric = false
	defer func() { j.numeric = numeric }()
	if written {
		return j.writtenValue(text)
	}
	return j.value(text)
}

// convertToSets turns counter adds into set insertions if the history has turned out to be of sets.
func (j *jepsen) convertToSets() {
	if !j.sets {
		return
	}
	j.object, j.numeric = bench.Sets, false
	for i := range j.txns {
		r := &j.txns[i]
		if m := &r.Txn.Micros[0]; m.Kind == bench.Add {
			m.Kind, m.Arg = bench.Append, j.element(strconv.AppendInt(nil, int64(m.Arg), 10), true)
		}
	}
	for i := range j.samples {
		s := &j.samples[i]
		switch {
		case s.Outcome != bench.OK:
		case s.Kind == bench.Read && s.Result == bench.IdleValue:
			j.readAll(s, nil)
		case s.Kind == bench.Transact && j.txns[s.TxnID()-1].Reply == nil:
			j.txns[s.TxnID()-1].Reply = &bench.TxnReply{Found: make([]bench.Found, 1)}
		}
	}
}
