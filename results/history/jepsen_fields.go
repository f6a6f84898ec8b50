package history

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/results/history/internal/edn"
)

// knownFields are the fields of an operation that are either parsed or known to be irrelevant.
var knownFields = map[string]bool{
	"process": true, "type": true, "f": true, "value": true, "key": true, "found": true, "time": true, "node": true,
	"class": true, "user": true, "object": true, "due": true, "lock": true, "index": true, "error": true,
	"final?": true,
}

// noteUnknownFields records the other fields, for a note.
func (j *jepsen) noteUnknownFields(v *edn.Value) {
	for i := 0; i < len(v.Items); i += 2 {
		if name := v.Items[i].Text; !knownFields[name] {
			j.others[describeValue(&v.Items[i])] = true
		}
	}
}

// noteAssumptions adds the notes on how the whole history was interpreted.
func (j *jepsen) noteAssumptions() {
	if len(j.others) > 0 {
		j.note("ignored unknown fields: %s", strings.Join(slices.Sorted(maps.Keys(j.others)), ", "))
	}
	if j.noProcess {
		j.note("operations have no :process: they are assumed to be sequential")
	}
	if len(j.open) > 0 {
		j.note("%s never completed: the outcome is unknown", humanize.Count(len(j.open), "operation"))
	}
	if j.untimed {
		j.note("operations have no :time, so their positions are used instead: the verdict is valid, but the metrics are not")
	}
	if j.versions {
		j.note("values are taken as [version value], and the versions are not checked")
	}
	for m, noun := range map[meaning]string{otherValue: "compare-and-swap", queueEmpty: dequeue} {
		if n := j.unexplained.errors[m]; n > 0 {
			j.note("counted as errors: %s with :fail and no :error, because reads or writes failed likewise at the same time", humanize.Count(n, noun))
		}
	}
}

// markFinal puts a read in the class of final reads if v, its invocation or completion, has :final? true.
// A write with that mark remains part of the workload.
func (j *jepsen) markFinal(s *bench.Sample, v *edn.Value) {
	if mark, ok := v.Get("final?"); !ok || mark.Text != "true" {
		return
	}
	writes := func(m bench.Micro) bool { return m.Kind != unresolved && m.Kind != bench.Scan }
	if s.Kind == bench.Read || s.Kind == bench.Transact && !slices.ContainsFunc(j.txns[s.TxnID()-1].Txn.Micros, writes) {
		s.Class = bench.Final
	}
}

// exportFields parses the extra fields that nines writes in its exports.
func (j *jepsen) exportFields(v *edn.Value, s *bench.Sample) error {
	if class, ok := v.Get("class"); ok {
		c, why := classWords.find([]byte(class.Text))
		if why != "" {
			return valueErrorf(class, "%s", why)
		}
		s.Class = c
	}
	if user, ok := v.Get("user"); ok {
		s.User, j.hasUser = j.users.id(scalar(user)), true
	}
	if object, ok := v.Get("object"); ok {
		o, why := objectWords.find([]byte(object.Text))
		if why != "" {
			return valueErrorf(object, "%s", why)
		}
		if err := j.setObject(o); err != nil {
			return valueErrorf(object, "%v", err)
		}
	}
	if due, ok := v.Get("due"); ok {
		ns, err := strconv.ParseInt(due.Text, 10, 64)
		if err != nil || time.Duration(ns) > s.Sent {
			return valueErrorf(due, "%s is not a valid :due: want an integer number of nanoseconds, no later than :time", describeValue(due))
		}
		s.Due, j.hasDue = time.Duration(ns), true
	}
	return nil
}

// setNode sets the sample's node if v, an invocation or a completion, names one.
func (j *jepsen) setNode(s *bench.Sample, v *edn.Value) {
	if n, ok := v.Get("node"); ok && n.Kind != edn.Nil {
		s.Node, _ = j.nodes.index(scalar(n))
	}
}

// keyedValue returns an operation's :value, as [key value] if it has a separate :key.
func keyedValue(v *edn.Value) (*edn.Value, error) {
	value, ok := v.Get("value")
	if !ok {
		value = &edn.Value{Line: v.Line, Col: v.Col}
	}
	key, ok := v.Get("key")
	if !ok {
		return value, nil
	}
	if value.Sequence() && len(value.Items) == 2 && string(scalar(&value.Items[0])) == string(scalar(key)) {
		return nil, valueErrorf(value, "the key appears to be in both :key and :value: want it in only one of them")
	}
	return &edn.Value{Kind: edn.Vector, Items: []edn.Value{*key, *value}, Line: value.Line, Col: value.Col}, nil
}

// unkeyed returns a completion's value without its key, which must match the invocation's key.
func (j *jepsen) unkeyed(s *bench.Sample, was invoked, v *edn.Value) (*edn.Value, error) {
	switch {
	case !was.keyed && s.Kind == bench.Read && j.isSet(v):
		return v, nil
	case was.keyed && s.Kind == bench.Read && v.Sequence() && len(v.Items) != 2:
		return nil, valueErrorf(v, "the :%s of one key in line %d completes with %s of %d items: want [key value]", was.f, was.line, v.Kind, len(v.Items))
	case !v.Sequence() || len(v.Items) != 2 || was.f == drain && !(was.keyed && v.Items[1].Sequence()):
		return v, nil
	case !was.keyed:
		return nil, valueErrorf(v, "the :%s in line %d has no key, but completes with %s of 2 items: want [key nil] in the invocation, or a single value here", was.f, was.line, v.Kind)
	case j.keys.id(scalar(&v.Items[0])) != s.Key:
		return nil, valueErrorf(v, "the operation completes on key %s, but line %d invoked it on another key", describeValue(&v.Items[0]), was.line)
	}
	if v = &v.Items[1]; v.Kind == edn.Map {
		return nil, valueErrorf(v, "a map is treated as the balances of all accounts, and cannot have a key: want one bank per history")
	}
	return v, nil
}

// isTransaction reports whether v is a non-empty sequence of micro-operations.
func isTransaction(v *edn.Value) bool {
	for i := range v.Items {
		if _, ok := microSyntaxes[microName(&v.Items[i])]; !ok {
			return false
		}
	}
	return v.Sequence() && len(v.Items) > 0
}
